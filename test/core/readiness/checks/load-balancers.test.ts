import { expect, test } from 'vitest';
import type { ReadRequest } from '../../../../core/checks/check.ts';
import { loadBalancersCheck } from '../../../../core/readiness/checks/load-balancers.ts';
import { getShop, HOME, STANDBY } from '../../fixture.ts';
import { HEALTHY_ANSWERS } from '../healthy.ts';
import { inStandby, runCheckWith } from '../world.ts';

test.each([
  ['failed', STANDBY, ['fail']],
  ['failed', HOME, ['warn']],
  ['active_impaired', STANDBY, ['warn']],
  ['active', STANDBY, []],
])('a load balancer that is %s in %s gives %j', async (Code, region, verdicts) => {
  const describe = (request: ReadRequest<unknown>) => {
    const DNSName = getShop().traffic[inStandby(request) ? 'standby' : 'home'].target;
    const State = { Code: request.region === region ? Code : 'active' };
    return { LoadBalancers: [{ LoadBalancerArn: DNSName, LoadBalancerName: 'shop', DNSName, State }] };
  };
  const outcomes = await runCheckWith(loadBalancersCheck, {
    ...HEALTHY_ANSWERS,
    'elasticloadbalancing:DescribeLoadBalancers': describe,
  });
  expect(outcomes.map(({ verdict }) => verdict).filter((verdict) => verdict !== 'pass')).toEqual(verdicts);
});
