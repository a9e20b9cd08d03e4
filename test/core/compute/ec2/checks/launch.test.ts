import { expect, test } from 'vitest';
import { launchTemplatesCheck } from '../../../../../core/compute/ec2/checks/launch.ts';
import { asGroup } from '../../../../../sandbox/rehearsal/scenarios/aws.ts';
import { getShop } from '../../../fixture.ts';
import { runCheckWith } from '../../../readiness/world.ts';

test('a group that AWS is deleting fails like a missing one', async () => {
  const answers = {
    'autoscaling:DescribeAutoScalingGroups': { AutoScalingGroups: [{ Status: 'Delete in progress' }] },
  };
  const [outcome] = await runCheckWith(launchTemplatesCheck, answers, {
    ...getShop(),
    services: getShop().services.map(asGroup),
  });
  expect(outcome).toMatchObject({ verdict: 'fail', what: expect.stringContaining('is being deleted') });
});
