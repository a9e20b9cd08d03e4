import { expect, test } from 'vitest';
import type { ApplicationConfig, ServiceConfig } from '../../../../../core/base/config/schema.ts';
import { HOST_READ_ACTIONS, SCALING_GROUP_READ_ACTIONS } from '../../../../../core/checks/actions.ts';
import { listNotChecked, type ReadAws, ReadError, type ReadRequest } from '../../../../../core/checks/check.ts';
import { hostsCheck } from '../../../../../core/compute/ecs/checks/hosts.ts';
import { EMPTY_READINESS } from '../../../../../core/events/readiness.ts';
import { applyCheckResults } from '../../../../../core/readiness/ready.ts';
import { findHoldingFinding } from '../../../../../core/watch/armed/holding-findings.ts';
import { type Answers, fakeAnswers, NOW, ready } from '../../../readiness/world.ts';

/** By default `web` needs 6 tasks, 2 fit on a host, and managed scaling may grow the group from 1 host to 3. */
interface Setup {
  /** Overrides by the name of an ECS service. Only `web` belongs to the shop. */
  readonly services?: Record<string, object>;
  readonly tasks?: Record<string, object>;
  readonly container?: object;
  readonly provider?: object;
  readonly group?: object;
  readonly template?: object;
  readonly quota?: number;
  readonly hostCount?: number;
  readonly fleet?: Record<string, ApplicationConfig>;
}

const ACTIVE = { min: 1, desired: 6, max: 6 };
const IDLE = { min: 0, desired: 0, max: 1 };
const LAUNCH_TYPE = { capacityProviderStrategy: [], launchType: 'EC2' };
const FARGATE = { capacityProviderStrategy: [], launchType: 'FARGATE' };
const HOST = { InstanceId: 'i-0', InstanceType: 'm6i.large' };
const on = (weights: Record<string, number>) => ({
  capacityProviderStrategy: Object.entries(weights).map(([capacityProvider, weight]) => ({ capacityProvider, weight })),
});

const listGroup = (group: string): ServiceConfig => ({
  kind: 'ec2',
  name: 'group',
  home: { group },
  standby: { group },
  active: ACTIVE,
  idle: IDLE,
});
function buildApp(service: string, cluster = 'main', ...more: ServiceConfig[]): ApplicationConfig {
  const place = { cluster, service };
  return {
    ...ready(),
    services: [
      { kind: 'ecs', worker: false, name: service, home: place, standby: place, active: ACTIVE, idle: IDLE },
      ...more,
    ],
  };
}
const getFirst = ({ input }: ReadRequest<unknown>, key: string): string => String([input[key]].flat()[0]);

const answer = ({
  services,
  tasks,
  container,
  provider,
  group,
  template,
  quota = 100,
  hostCount = 1,
}: Setup): Answers => ({
  'ecs:DescribeServices': (request) => {
    const name = getFirst(request, 'services');
    return { services: [{ status: 'ACTIVE', taskDefinition: name, ...on({ pool: 1 }), ...services?.[name] }] };
  },
  'ecs:DescribeTaskDefinition': (request) => ({
    taskDefinition: {
      cpu: '512',
      memory: '3072',
      containerDefinitions: [{ name: 'web', image: 'web', ...container }],
      ...tasks?.[getFirst(request, 'taskDefinition')],
    },
  }),
  'ecs:DescribeCapacityProviders': (request) => {
    const autoScalingGroupArn = `arn:aws:autoscaling:us-west-2:1:autoScalingGroup:1:autoScalingGroupName/${getFirst(request, 'capacityProviders')}-group`;
    const autoScalingGroupProvider = { autoScalingGroupArn, managedScaling: { status: 'ENABLED' }, ...provider };
    return {
      capacityProviders: [getFirst(request, 'capacityProviders') === 'instances' ? {} : { autoScalingGroupProvider }],
    };
  },
  'ecs:ListContainerInstances': {
    containerInstanceArns: Array.from({ length: hostCount }, (_, index) => `i-${index}`),
  },
  'ecs:DescribeContainerInstances': ({ input }) => {
    const ids = input['containerInstances'] as string[];
    expect(ids.length).toBeLessThanOrEqual(100);
    const registeredResources = [
      { name: 'CPU', integerValue: 2_048 },
      { name: 'MEMORY', integerValue: 7_780 },
    ];
    return { containerInstances: ids.map((ec2InstanceId) => ({ ec2InstanceId, registeredResources })) };
  },
  'autoscaling:DescribeAutoScalingGroups': {
    AutoScalingGroups: [
      { MaxSize: 3, DesiredCapacity: 1, Instances: [HOST], LaunchTemplate: { LaunchTemplateId: 'lt-1' }, ...group },
    ],
  },
  'ec2:DescribeLaunchTemplateVersions': {
    LaunchTemplateVersions: [{ LaunchTemplateData: { ImageId: 'ami-1', InstanceType: 'm6i.large', ...template } }],
  },
  'ec2:DescribeInstanceTypes': {
    InstanceTypes: [{ InstanceType: 'm6i.large', VCpuInfo: { DefaultVCpus: 2 }, MemoryInfo: { SizeInMiB: 8_192 } }],
  },
  'ec2:DescribeImages': { Images: [{ State: 'available' }] },
  'servicequotas:GetServiceQuota': { Quota: { Value: quota } },
});

function check(setup: Setup, read: ReadAws = fakeAnswers(answer(setup)), appName = 'shop') {
  const fleet: Record<string, ApplicationConfig> = { shop: buildApp('web'), ...setup.fleet };
  return hostsCheck.run({ appName, app: fleet[appName] ?? ready(), fleet, read, now: NOW });
}
const listProblems = async (...asked: Parameters<typeof check>) =>
  (await check(...asked)).flatMap((one) => (one.verdict === 'pass' ? [] : `${one.verdict} ${one.id}`));

const TOO_FEW = 'fail too-few-hosts pool';
const FIXED_PORT = { portMappings: [{ hostPort: 8080 }] };
const SMALL_GROUP = { MaxSize: 1 };
const UNSIZED = { web: { cpu: undefined, memory: undefined } };
const BLOG = { blog: buildApp('blog') };
const UNMANAGED = { managedScaling: { status: 'DISABLED' } };

test.each<[string, Setup, ...found: string[]]>([
  ['a group that may grow just enough', {}],
  ['a maximum of one host less', { group: { MaxSize: 2 } }, TOO_FEW],
  ['a low maximum and a low quota', { group: SMALL_GROUP, quota: 5 }, TOO_FEW, 'fail desired 5 6 L-1216C47A'],
  ['Spot hosts without a quota', { template: { InstanceMarketOptions: { MarketType: 'spot' } }, quota: 0 }],
  ['tasks that need much CPU', { tasks: { web: { cpu: '1536' } } }, TOO_FEW],
  ['a task with all the memory of its type', { tasks: { web: { memory: '8192' } } }, 'fail task-too-large pool web'],
  ['a fixed host port', { container: FIXED_PORT }, TOO_FEW],
  ['a dynamic host port', { container: { portMappings: [{ hostPort: 0 }] } }],
  ['the port of an awsvpc task', { container: FIXED_PORT, tasks: { web: { networkMode: 'awsvpc' } } }],
  ['distinct instances', { services: { web: { placementConstraints: [{ type: 'distinctInstance' }] } } }, TOO_FEW],
  ['a large container', { tasks: UNSIZED, container: { memory: 6_000 } }, TOO_FEW],
  ['a large container that reserves little', { tasks: UNSIZED, container: { memory: 6_000, memoryReservation: 512 } }],
  [
    'a large task on Windows',
    { tasks: { web: { memory: '6000', runtimePlatform: { operatingSystemFamily: 'WINDOWS_SERVER_2022_CORE' } } } },
  ],
  ['a share of 2.4 tasks on one host', { services: { web: on({ pool: 2, FARGATE: 3 }) }, group: SMALL_GROUP }],
  ['a share of 3 tasks on one host', { services: { web: on({ pool: 1, FARGATE: 1 }) }, group: SMALL_GROUP }, TOO_FEW],
  ['a daemon', { services: { web: { ...LAUNCH_TYPE, schedulingStrategy: 'DAEMON' } } }],
  ['a running host of another type', { group: { ...SMALL_GROUP, Instances: [{ InstanceType: 'm5.4xlarge' }] } }],
  ['a launch configuration', { group: { ...SMALL_GROUP, LaunchTemplate: undefined } }],
  ['types chosen by attributes', { group: SMALL_GROUP, template: { InstanceType: undefined } }],
  ['no managed scaling', { provider: UNMANAGED }, 'unknown hosts-in-doubt pool'],
  ['no managed scaling, and enough hosts', { provider: UNMANAGED, group: { DesiredCapacity: 3 } }],
  ['a suspended group', { group: { SuspendedProcesses: [{ ProcessName: 'Launch' }] } }, 'unknown hosts-in-doubt pool'],
  [
    'a suspended group that wants enough hosts',
    { group: { DesiredCapacity: 3, SuspendedProcesses: [{ ProcessName: 'Launch' }] } },
    'unknown hosts-in-doubt pool',
  ],
  [
    'hosts that a quota has kept from launching',
    { group: { DesiredCapacity: 3 }, quota: 5 },
    'fail desired 5 6 L-1216C47A',
  ],
  ['a group that does not rebalance', { group: { SuspendedProcesses: [{ ProcessName: 'AZRebalance' }] } }],
  ['a launch type and no host', { services: { web: LAUNCH_TYPE }, hostCount: 0 }, 'unknown hosts-in-doubt main'],
  ['a launch type and 2 hosts', { services: { web: LAUNCH_TYPE }, hostCount: 2 }, 'unknown hosts-in-doubt main'],
  ['a launch type and 3 hosts', { services: { web: LAUNCH_TYPE }, hostCount: 3 }],
  ['a launch type and 250 hosts', { services: { web: LAUNCH_TYPE }, hostCount: 250 }],
  [
    'a launch type and small hosts',
    { services: { web: LAUNCH_TYPE }, tasks: { web: { memory: '8000' } } },
    'unknown hosts-in-doubt task-too-large main web',
  ],
  ['a neighbour on the same hosts', { fleet: BLOG }, TOO_FEW],
  ['a neighbour, and room for both', { fleet: BLOG, group: { MaxSize: 5 } }],
  ['a neighbour on Fargate', { fleet: BLOG, services: { blog: FARGATE } }],
  ['a neighbour from another home', { fleet: { blog: { ...buildApp('blog'), home: 'us-east-2' } } }],
  ['a neighbour whose task fits no host', { fleet: BLOG, tasks: { blog: { memory: '9000' } } }],
  ['a neighbour whose service is gone', { fleet: BLOG, services: { blog: { status: 'INACTIVE' } } }],
  [
    'a quota for two groups',
    { fleet: { blog: buildApp('blog', 'other') }, services: { blog: on({ second: 1 }) }, quota: 12 },
  ],
  [
    'a quota for one of two groups',
    { fleet: { blog: buildApp('blog', 'other') }, services: { blog: on({ second: 1 }) }, quota: 11 },
    'fail desired 11 12 L-1216C47A',
  ],
  [
    'a quota that a listed group needs',
    { fleet: { shop: buildApp('web', 'main', listGroup('jobs')) }, quota: 12 },
    'fail desired 12 18 L-1216C47A',
  ],
])('with %s', async (_, setup, ...found) => {
  expect(await listProblems(setup)).toEqual(found);
});

test.each<[string, Setup]>([
  ['Managed Instances', { services: { web: on({ instances: 1 }) } }],
  [
    'a listed group of a provider',
    { group: SMALL_GROUP, fleet: { shop: buildApp('web', 'main', listGroup('pool-group')) } },
  ],
  [
    'a listed group in the cluster',
    { services: { web: LAUNCH_TYPE }, fleet: { shop: buildApp('web', 'main', listGroup('any')) } },
  ],
  [
    'a step that adds capacity',
    { group: SMALL_GROUP, fleet: { shop: { ...buildApp('web'), steps: { capacity: {} } as never } } },
  ],
])('the hosts are listed as not checked with %s', async (_, setup) => {
  const outcomes = await check(setup);
  expect([outcomes.length, ...listNotChecked(outcomes)]).toEqual([1, 'whether web gets enough hosts']);
});

test.each<[string, Setup, isShared: boolean]>([
  ['the provider’s group', {}, true],
  ['a group that the other application does not use', { services: { web: FARGATE } }, false],
  ['a group whose instances are in the cluster', { services: { web: LAUNCH_TYPE, blog: LAUNCH_TYPE } }, true],
  ['an empty group', { services: { web: LAUNCH_TYPE, blog: LAUNCH_TYPE }, group: { Instances: [] } }, true],
  [
    'a group whose instances are elsewhere',
    {
      services: { web: LAUNCH_TYPE, blog: LAUNCH_TYPE },
      group: { Instances: [{ InstanceId: 'i-job' }] },
      hostCount: 6,
    },
    false,
  ],
])('if one of two applications lists %s', async (_, changes, isShared) => {
  const setup = { ...changes, fleet: { blog: buildApp('blog', 'main', listGroup('pool-group')) } };
  for (const appName of ['shop', 'blog'])
    expect(await listProblems(setup, undefined, appName)).toEqual(isShared ? ['warn shared-hosts pool-group'] : []);
});

/** Returns a reader that records its requests, and fails those of one action. */
function record(setup: Setup, failedAction?: string, why: 'denied' | 'silent' = 'denied') {
  const [requests, answers] = [[] as ReadRequest<unknown>[], fakeAnswers(answer(setup))];
  const read: ReadAws = (request) => {
    requests.push(request);
    return request.action === failedAction
      ? Promise.reject(new ReadError(why, failedAction, why, ''))
      : answers(request);
  };
  return { requests, read };
}
const toState = (outcomes: Awaited<ReturnType<typeof check>>, earlier = EMPTY_READINESS) =>
  applyCheckResults(earlier, new Map([['hosts', outcomes]]), NOW, NOW);

test('an application on Fargate reads only its own service, also beside a neighbour on hosts', async () => {
  const setup = { services: { web: FARGATE }, fleet: BLOG };
  const { requests, read } = record(setup);
  expect(await check(setup, read)).toEqual([]);
  expect(requests.map(({ action, input }) => [action, input])).toEqual([
    ['ecs:DescribeServices', { cluster: 'main', services: ['web'] }],
  ]);
});

test.each([
  ...HOST_READ_ACTIONS,
  ...SCALING_GROUP_READ_ACTIONS,
  'autoscaling:DescribeAutoScalingGroups',
  'servicequotas:GetServiceQuota',
])('a failed %s is unknown, stops no other read, and blocks no automatic failover', async (action) => {
  const setup = action.includes('ContainerInstances') ? { services: { web: LAUNCH_TYPE } } : {};
  for (const why of ['denied', 'silent'] as const) {
    const { requests, read } = record(setup, action, why);
    const { findings } = toState(await check(setup, read));
    expect(findings.map(({ verdict, id }) => `${verdict} ${id}`)).toEqual([`unknown ${why} ${action}`]);
    expect(findHoldingFinding(ready(), findings)).toBeUndefined();
    expect(requests.filter((one) => one.action === action && !one.isIsolated)).toEqual([]);
  }
});

test('a failure outlasts a failed read, but not a doubt', async () => {
  const failed = toState(await check({ group: SMALL_GROUP }));
  const unread = toState(await check({}, record({}, 'ecs:DescribeCapacityProviders').read), failed);
  expect(unread.findings.map(({ verdict }) => verdict)).toEqual(['fail', 'unknown']);

  const doubted = toState(await check({ provider: UNMANAGED }), failed);
  expect(doubted.findings.map(({ id }) => id)).toEqual(['hosts-in-doubt pool']);
});

test('a higher maximum ends its failure although the quota cannot be read', async () => {
  const failed = toState(await check({ group: SMALL_GROUP }));
  const { findings } = toState(await check({}, record({}, 'servicequotas:GetServiceQuota').read), failed);
  expect(findings.map(({ verdict }) => verdict)).toEqual(['unknown']);
});

test('home’s hosts are listed as not checked if another application lists a group', async () => {
  const fleet = { blog: buildApp('blog', 'other', listGroup('jobs')) };
  const isListed = async (setup: Setup) => /another application lists/.test(listNotChecked(await check(setup)).join());
  expect([await isListed({ fleet }), await isListed({ fleet: BLOG })]).toEqual([true, false]);
});

test('advice to change a service’s capacity provider counts as a deployment', async () => {
  const { findings } = toState(await check({ services: { web: LAUNCH_TYPE } }));
  expect(findings).toMatchObject([{ deploysTo: 'us-west-2' }]);
});

test('the work grows in proportion to the applications of a cluster', async () => {
  const countRequests = async (appCount: number) => {
    const names = Array.from({ length: appCount }, (_, index) => `app${index}`);
    const setup = { fleet: Object.fromEntries(names.map((name) => [name, buildApp(name)])) };
    const { requests, read } = record(setup);
    await Promise.all(names.map((name) => check(setup, read, name)));
    return requests.length;
  };
  expect(await countRequests(40)).toBeLessThanOrEqual(2 * (await countRequests(20)));
});
