import { expect, test } from 'vitest';
import { withTarget } from '../../../../core/base/config/traffic-zone.ts';
import { listEntranceServices } from '../../../../core/plan/capacity/entrance-services.ts';
import { withApiEntrance } from '../../../lambdas/entrances-fixture.ts';
import { getShop } from '../../fixture.ts';

const TRAFFIC = withTarget(withApiEntrance(getShop()).traffic, 'standby', 'www-1.us-west-2.elb.amazonaws.com');

test.each<[string, Record<string, string[]>, string[]]>([
  ['each has its load balancer', { web: ['www'], api: ['API'] }, ['api']],
  ['the further load balancer is deleted', { web: ['www'], api: [] }, ['api']],
  ['a service is behind an unknown one, or none', { web: ['www'], api: ['api'], a: ['inner'], b: [] }, ['api']],
  ['the main entrance has no service of its own', { web: [], api: ['api'] }, []],
])('finds the services of further entrances if %s', (_, balancers, expected) => {
  const services = Object.entries(balancers).map(([name, names]) => ({
    name,
    balancerHosts: names.map((balancer) => `${balancer}-1.us-west-2.elb.amazonaws.com`),
  }));
  expect(listEntranceServices(TRAFFIC, services)).toEqual(expected);
});
