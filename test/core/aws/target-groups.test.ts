import { describe, expect, test } from 'vitest';
import { listBlueGreenGroups, listServiceTargetGroups } from '../../../core/aws/target-groups.ts';

const pair = (targetGroupArn: string, alternateTargetGroupArn: string) => ({
  targetGroupArn,
  advancedConfiguration: { alternateTargetGroupArn },
});
const codeDeploy = {
  loadBalancers: [{ targetGroupArn: 'blue' }],
  taskSets: [
    { status: 'ACTIVE', loadBalancers: [{ targetGroupArn: 'blue' }] },
    { status: 'PRIMARY', loadBalancers: [{ targetGroupArn: 'green' }] },
  ],
};

test('lists the primary task set’s target group first for a CodeDeploy service', () => {
  expect(listServiceTargetGroups(codeDeploy)).toEqual(['green', 'blue']);
});

describe('listBlueGreenGroups', () => {
  test.each([
    ['are both named by a blue/green deployment of ECS', { loadBalancers: [pair('blue', 'green')] }, ['blue', 'green']],
    [
      'leave out another load balancer of the service',
      { loadBalancers: [pair('a', 'b'), pair('blue', 'green')] },
      ['blue', 'green'],
    ],
    ['are those of the task sets of CodeDeploy', codeDeploy, ['green', 'blue']],
    ['are the configured one where AWS names none', {}, ['green']],
    [
      'are those that AWS names where another tool has replaced the configured one',
      { loadBalancers: [{ targetGroupArn: 'new' }] },
      ['new'],
    ],
  ])('a service’s blue and green target groups %s', (_, service, groups) =>
    expect(listBlueGreenGroups(service, 'green')).toEqual(groups),
  );
});
