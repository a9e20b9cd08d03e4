import { expect, test } from 'vitest';
import { subnetZonesCheck } from '../../../../../core/compute/ecs/checks/zones.ts';
import { HEALTHY_ANSWERS } from '../../../features/readiness/healthy.ts';
import { runCheckWith } from '../../../features/readiness/world.ts';

test.each([
  ['available', 'pass'],
  ['pending', 'pass'],
  ['unavailable', 'warn'],
  ['failed-insufficient-capacity', 'warn'],
])('a subnet that is %s gets the verdict %s', async (State, verdict) => {
  const Subnets = [
    { SubnetId: 'subnet-1', VpcId: 'vpc-1', AvailabilityZone: 'a', AvailableIpAddressCount: 200, State },
  ];
  const [outcome] = await runCheckWith(subnetZonesCheck, { ...HEALTHY_ANSWERS, 'ec2:DescribeSubnets': { Subnets } });
  expect(outcome?.verdict).toBe(verdict);
});
