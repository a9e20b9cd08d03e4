import { expect, test } from 'vitest';
import { isStandbyEmpty, listBalancedServicesIdleAtZero } from '../../../../core/plan/capacity/idle-services.ts';
import { getShop } from '../../fixture.ts';

const app = getShop();
const [web] = app.services;
if (web === undefined) throw new Error('shop has no service');

const service = (name: string, idle: number, targetGroupArn?: string) => ({
  ...web,
  name,
  idle: { min: idle, desired: idle, max: idle },
  standby: { cluster: 'shop', service: name, ...(targetGroupArn === undefined ? {} : { targetGroupArn }) },
});

test.each([
  ['the service behind the load balancer is empty', [service('web', 0, 'arn:g'), service('jobs', 1)], ['web'], true],
  ['only a service beside it is empty', [service('web', 1, 'arn:g'), service('jobs', 0)], [], false],
  [
    'all are empty, and muster.yaml names no target group',
    [service('web', 0), service('jobs', 0)],
    ['web', 'jobs'],
    true,
  ],
  ['one of them runs, and muster.yaml names no target group', [service('web', 1), service('jobs', 0)], ['jobs'], false],
])('decides whether the standby counts as scaled to zero when %s', (_, services, empty, isEmpty) => {
  expect(listBalancedServicesIdleAtZero({ services } as typeof app)).toEqual(empty);
  expect(isStandbyEmpty({ services } as typeof app)).toBe(isEmpty);
});
