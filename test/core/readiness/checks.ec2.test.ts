import { expect, test } from 'vitest';
import type { ReadinessCheckId } from '../../../core/base/readiness-ids.ts';
import { listNotChecked, ReadError, type ReadRequest } from '../../../core/checks/check.ts';
import { getReadinessCheck } from '../../../core/readiness/checks.ts';
import { getShop } from '../fixture.ts';
import { type Answers, gone, inStandby, runCheckWith, verdicts } from './world.ts';

const sizes = { active: { min: 2, desired: 10, max: 20 }, idle: { min: 0, desired: 0, max: 2 } };
const app = {
  ...getShop(),
  services: [{ kind: 'ec2' as const, name: 'web', home: { group: 'a' }, standby: { group: 'b' }, ...sizes }],
};

const TEMPLATE = { LaunchTemplateId: 'lt-1' };
const group = (one: object): Answers => ({ 'autoscaling:DescribeAutoScalingGroups': { AutoScalingGroups: [one] } });
const mixed = (Overrides: object[], InstancesDistribution?: object) =>
  group({
    MixedInstancesPolicy: {
      LaunchTemplate: { LaunchTemplateSpecification: TEMPLATE, Overrides },
      InstancesDistribution,
    },
  });
const template = (data: object): Answers => ({
  'ec2:DescribeLaunchTemplateVersions': {
    LaunchTemplateVersions: [{ LaunchTemplateData: { ImageId: 'ami-1', InstanceType: 'm5.xlarge', ...data } }],
  },
});
const image = (standby: object): Answers => ({
  'ec2:DescribeImages': (request: ReadRequest<unknown>) => ({
    Images: [{ State: 'available', CreationDate: '2026-11-01T00:00:00Z', ...(inStandby(request) ? standby : {}) }],
  }),
});
const quota = (Value: number): Answers => ({ 'servicequotas:GetServiceQuota': { Quota: { Value } } });
const absent = (): never => {
  throw gone('it');
};
const VCPUS = { 'm5.xlarge': 4, 'm5.4xlarge': 16, 'g5.xlarge': 4, 'inf2.xlarge': 4 };

const WELL: Answers = {
  ...group({ LaunchTemplate: TEMPLATE }),
  ...template({}),
  ...image({}),
  ...quota(80),
  'ec2:DescribeInstanceTypes': {
    InstanceTypes: Object.entries(VCPUS).map(([InstanceType, DefaultVCpus]) => ({
      InstanceType,
      VCpuInfo: { DefaultVCpus },
    })),
  },
};

test.each<[ReadinessCheckId, string, Answers, string[]]>([
  ['launch-templates', 'one that exists', {}, ['pass']],
  ['launch-templates', 'a deleted one', { 'ec2:DescribeLaunchTemplateVersions': absent }, ['fail: absent it']],
  [
    'launch-templates',
    'no group',
    { 'autoscaling:DescribeAutoScalingGroups': { AutoScalingGroups: [] } },
    ['fail: absent web@us-west-2'],
  ],
  [
    'launch-templates',
    'a type that the region lacks',
    template({ InstanceType: 'm9.large' }),
    ['fail: types web@us-west-2 m9.large'],
  ],
  [
    'launch-templates',
    'a second type that it has',
    mixed([{ InstanceType: 'm9.large' }, { InstanceType: 'm5.xlarge' }]),
    ['pass'],
  ],
  [
    'launch-templates',
    'a launch configuration',
    group({ LaunchConfigurationName: 'old' }),
    ['warn: configuration web@us-west-2'],
  ],
  ['images', 'a copy of home’s', image({ CreationDate: '2026-11-02T00:00:00Z' }), ['pass']],
  ['images', 'an older one', image({ CreationDate: '2026-10-01T00:00:00Z' }), ['warn: older ami-1']],
  ['images', 'a disabled one', image({ State: 'disabled' }), ['fail: disabled ami-1']],
  ['images', 'one that was just deregistered', { 'ec2:DescribeImages': { Images: [] } }, ['fail: missing ami-1']],
  ['images', 'one of another region', { 'ec2:DescribeImages': absent }, ['fail: missing ami-1']],
  ['quotas', 'room for the maximum', {}, ['pass']],
  ['quotas', 'room for the desired count', quota(40), ['warn: max 40 80 L-1216C47A']],
  ['quotas', 'less', quota(39), ['fail: desired 39 40 L-1216C47A']],
  ['quotas', 'GPUs', { ...template({ InstanceType: 'g5.xlarge' }), ...quota(0) }, ['fail: desired 0 40 L-DB2E81BA']],
  [
    'quotas',
    'Inferentia',
    { ...template({ InstanceType: 'inf2.xlarge' }), ...quota(0) },
    ['fail: desired 0 40 L-1945791B'],
  ],
  [
    'quotas',
    'weights',
    { ...mixed([{ InstanceType: 'm5.4xlarge', WeightedCapacity: '4' }]), ...quota(5) },
    ['fail: desired 5 48 L-1216C47A'],
  ],
  [
    'quotas',
    'a share of Spot',
    { ...mixed([], { OnDemandBaseCapacity: 2, OnDemandPercentageAboveBaseCapacity: 25 }), ...quota(5) },
    ['fail: desired 5 16 L-1216C47A'],
  ],
  ['quotas', 'Spot alone', { ...template({ InstanceMarketOptions: { MarketType: 'spot' } }), ...quota(0) }, []],
])('the %s check evaluates an Auto Scaling group: %s', async (id, _, answers, found) => {
  expect(await verdicts(getReadinessCheck(id), { ...WELL, ...answers }, app)).toEqual(found);
});

test.each<[ReadinessCheckId, keyof Answers]>([
  ['launch-templates', 'ec2:DescribeLaunchTemplateVersions'],
  ['launch-templates', 'ec2:DescribeInstanceTypes'],
  ['images', 'ec2:DescribeImages'],
  ['quotas', 'ec2:DescribeInstanceTypes'],
  ['quotas', 'servicequotas:GetServiceQuota'],
])('the %s check returns `unknown` if %s is denied or returns malformed data', async (id, action) => {
  const denied = (): never => {
    throw new ReadError('denied', action, 'no', 'allow it');
  };
  for (const answer of [denied, {}])
    expect(await verdicts(getReadinessCheck(id), { ...WELL, [action]: answer }, app)).toEqual([
      expect.stringMatching(/^unknown/),
    ]);
});

const subnets = (...changes: object[]): Answers => ({
  'ec2:DescribeSubnets': {
    Subnets: changes.map((change) => ({ SubnetId: 's', VpcId: 'v', AvailabilityZone: 'a', ...change })),
  },
});
const free = (...counts: number[]) => subnets(...counts.map((count) => ({ AvailableIpAddressCount: count })));
const inSubnets = (more: object = {}) => group({ VPCZoneIdentifier: 'subnet-a,subnet-b', ...more });
const withOverrides = (...Overrides: object[]) =>
  inSubnets({ MixedInstancesPolicy: { LaunchTemplate: { LaunchTemplateSpecification: TEMPLATE, Overrides } } });
const WEIGHTED = withOverrides({ InstanceType: 'm5.xlarge' }, { InstanceType: 'm5.4xlarge', WeightedCapacity: '4' });

test.each<[string, Answers, string | undefined]>([
  ['addresses for the maximum', free(10, 10), undefined],
  ['one address less', free(10, 9), '20 instances'],
  ['too few for the desired count', free(5, 4), '10 instances'],
  ['instances that have their addresses', { ...inSubnets({ Instances: [{}, {}] }), ...free(18) }, undefined],
  ['addresses for its largest type', { ...WEIGHTED, ...free(5) }, undefined],
  ['too few even for its largest type', { ...WEIGHTED, ...free(2) }, '3 instances'],
  ['only IPv6', subnets({ AvailableIpAddressCount: 0, Ipv6Native: true }), undefined],
])('the zones check judges a group with %s', async (_, answers, shortage) => {
  const [outcome] = await runCheckWith(getReadinessCheck('zones'), { ...inSubnets(), ...answers }, app);
  expect(outcome).toMatchObject(
    shortage ? { verdict: 'warn', what: expect.stringContaining(`no addresses for ${shortage}`) } : { verdict: 'pass' },
  );
  expect(outcome).not.toHaveProperty('notChecked');
});

const BY_ATTRIBUTES = withOverrides({ InstanceRequirements: {} });

test.each<[ReadinessCheckId, Answers, string]>([
  ['images', template({ ImageId: 'resolve:ssm:/web/image' }), 'the image of web'],
  ['launch-templates', BY_ATTRIBUTES, 'the instance types and quota of web'],
  ['zones', { ...BY_ATTRIBUTES, ...free(0) }, 'the subnets of web'],
  ['zones', {}, 'the subnets of web'],
])('the %s check says what it could not see', async (id, answers, text) => {
  expect(listNotChecked(await runCheckWith(getReadinessCheck(id), { ...WELL, ...answers }, app))).toEqual([text]);
});
