import { expect, test } from 'vitest';
import { subnetZonesCheck } from '../../../../../core/compute/ecs/checks/zones.ts';
import { HEALTHY_ANSWERS } from '../../../readiness/healthy.ts';
import { runCheckWith } from '../../../readiness/world.ts';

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

test.each([
  ['EXTERNAL', /^the subnets, security groups and launch type of web, which has an external controller$/],
  ['CODE_DEPLOY', /^the subnets of web’s hosts$/],
  ['ECS', /^the subnets of web’s hosts$/],
])('a service without subnets and with the controller %s is listed as not checked', async (type, text) => {
  const services = [{ status: 'ACTIVE', deploymentController: { type } }];
  const [outcome] = await runCheckWith(subnetZonesCheck, { ...HEALTHY_ANSWERS, 'ecs:DescribeServices': { services } });
  expect(outcome).toEqual(expect.objectContaining({ verdict: 'pass', notChecked: expect.stringMatching(text) }));
});
