import { expect, test } from 'vitest';
import type { ApplicationConfig } from '../../../../../core/base/config/schema.ts';
import { runCheckSafely } from '../../../../../core/checks/check.ts';
import { capacityProvidersCheck } from '../../../../../core/compute/ecs/checks/capacity-providers.ts';
import { ECS_LOAD_READER, ecsQuotasCheck } from '../../../../../core/compute/ecs/checks/quotas.ts';
import { HEALTHY_ANSWERS } from '../../../readiness/healthy.ts';
import { type Answers, fakeAnswers, NOW, ready, verdicts } from '../../../readiness/world.ts';

const [ON_DEMAND, SPOT] = ['L-3032A538', 'L-36FBB829'];
const mix = (onDemand: object | undefined, spot: object | undefined) => ({
  capacityProviderStrategy: [
    ...(onDemand ? [{ capacityProvider: 'FARGATE', ...onDemand }] : []),
    ...(spot ? [{ capacityProvider: 'FARGATE_SPOT', ...spot }] : []),
  ],
});
const MOSTLY_SPOT = mix({ base: 2, weight: 0 }, { weight: 1 });

/** Returns an application whose one service runs in `cluster`. */
function buildApp(desired: number, max = desired, cluster = 'shop'): ApplicationConfig {
  const app = ready();
  const services = app.services.flatMap((service) =>
    service.kind === 'ecs' && service.name === 'web'
      ? { ...service, standby: { ...service.standby, cluster }, active: { min: 1, desired, max } }
      : [],
  );
  return { ...app, services };
}

/** Each task has one vCPU. `getCapacity` says where the services of a cluster run. A read of an unlisted quota throws. */
const withQuotas = (quotas: Record<string, number>, getCapacity: (cluster: unknown) => object): Answers => ({
  ...HEALTHY_ANSWERS,
  'servicequotas:GetServiceQuota': ({ input }) => ({ Quota: { Value: quotas[String(input['QuotaCode'])] } }),
  'ecs:DescribeTaskDefinition': {
    taskDefinition: { cpu: '1024', containerDefinitions: [{ name: 'web', image: 'web' }] },
  },
  'ecs:DescribeServices': ({ input }) => ({
    services: [{ status: 'ACTIVE', taskDefinition: 'web:1', ...getCapacity(input['cluster']) }],
  }),
});
const withoutQuota = (getCapacity: (cluster: unknown) => object) =>
  withQuotas({ [ON_DEMAND]: 0, [SPOT]: 0 }, getCapacity);

test.each<[capacity: object, onDemand: number, spot: number]>([
  [{ launchType: 'FARGATE' }, 20, 0],
  [{}, 20, 0],
  [{ launchType: 'EC2' }, 0, 0],
  [{ launchType: 'EXTERNAL' }, 0, 0],
  [{ capacityProviderStrategy: [{ capacityProvider: 'own-instances' }] }, 0, 0],
  [mix({}, undefined), 20, 0],
  [mix(undefined, { weight: 1 }), 0, 20],
  [MOSTLY_SPOT, 2, 18],
  [mix({ weight: 1 }, { weight: 0 }), 20, 0],
  [mix({ base: 30, weight: 1 }, { weight: 1 }), 20, 0],
  [mix({ weight: 1 }, { base: 30 }), 0, 20],
  [mix({ weight: 1 }, { weight: 2 }), 7, 14],
])('of 20 tasks with %j, %i count as On-Demand and %i as Spot', async (capacity, onDemand, spot) => {
  expect(
    await verdicts(
      ecsQuotasCheck,
      withoutQuota(() => capacity),
      buildApp(20),
    ),
  ).toEqual([
    ...(onDemand > 0 ? [`fail: desired 0 ${onDemand}`] : []),
    ...(spot > 0 ? [`fail: desired 0 ${spot} ${SPOT}`] : []),
  ]);
});

test('the quota of Spot is not read if nothing would run there', async () => {
  const answers = withQuotas({ [ON_DEMAND]: 20 }, () => mix({ base: 20 }, { weight: 1 }));
  expect(await verdicts(ecsQuotasCheck, answers, buildApp(20))).toEqual(['pass']);
});

test.each<[string, shop: object, found: string[]]>([
  ['the same quota', {}, ['fail desired 6 24']],
  ['only Spot', mix(undefined, { weight: 1 }), ['pass']],
  ['that quota only above its desired count', mix({ weight: 1 }, { base: 4 }), ['warn max 6 22', 'pass']],
  ['no Fargate', { launchType: 'EC2' }, []],
])('a neighbour exceeds the On-Demand quota, and the shop uses %s', async (_, capacity, found) => {
  const [app, blog] = [buildApp(4, 6), buildApp(20, 20, 'blog')];
  const read = fakeAnswers(
    withQuotas({ [ON_DEMAND]: 6, [SPOT]: 6 }, (cluster) => (cluster === 'shop' ? capacity : {})),
  );
  const outcomes = await runCheckSafely(() =>
    ecsQuotasCheck.run({ appName: 'shop', app, fleet: { shop: app, blog }, read, now: NOW }),
  );
  expect(outcomes.map((one) => (one.verdict === 'pass' ? 'pass' : `${one.verdict} ${one.id}`))).toEqual(found);
});

test.each<[capacity: object, onDemandQuota: number, spotQuota: number, count: number]>([
  [MOSTLY_SPOT, 2, 100, 20],
  [MOSTLY_SPOT, 100, 10, 12],
  [mix({ base: 10 }, { weight: 1 }), 8, 100, 8],
  [mix({ base: 10 }, { weight: 1 }), 100, 0, 10],
  [mix({ weight: 1 }, { weight: 1 }), 5, 7, 10],
])('6 tasks with %j and quotas of %i and %i may grow to %i', async (capacity, onDemand, spot, count) => {
  const app = buildApp(6, 20);
  const read = fakeAnswers(withQuotas({ [ON_DEMAND]: onDemand, [SPOT]: spot }, () => capacity));
  const share = await ECS_LOAD_READER.readGrowthShareInQuota?.({ app, fleet: { shop: app }, read }, 'web', () => 20);
  expect(share).toBe((count - 6) / 14);
});

test.each<[capacity: object, found: string]>([
  [MOSTLY_SPOT, 'warn: spot-mostly web@us-west-2'],
  [mix({ weight: 0 }, { weight: 1 }), 'warn: spot-alone web@us-west-2'],
  [mix({ weight: 1 }, { weight: 1 }), 'pass'],
  [mix({ base: 11 }, { weight: 9 }), 'pass'],
])('`capacity-providers` judges 21 tasks with %j as %s', async (capacity, found) => {
  expect(
    await verdicts(
      capacityProvidersCheck,
      withoutQuota(() => capacity),
      buildApp(21),
    ),
  ).toEqual([found]);
});

test.each<[string, service: object, isIntendedInStandby: boolean, fix: RegExp]>([
  ['at home', {}, false, /^aws ecs update-service .* # replaces running tasks, and the whole strategy/],
  ['after a promote', {}, true, /^after the failback/],
  ['with CodeDeploy', { taskSets: [{ status: 'PRIMARY' }] }, false, /^while users are at home, .* CodeDeploy/],
])('the fix for Spot is safe %s', async (_, service, isIntendedInStandby, fix) => {
  const app = buildApp(20);
  const read = fakeAnswers(withoutQuota(() => ({ ...MOSTLY_SPOT, ...service })));
  const context = { appName: 'shop', app, fleet: { shop: app }, read, now: NOW, isIntendedInStandby };
  expect(await capacityProvidersCheck.run(context)).toMatchObject([{ fix: expect.stringMatching(fix) }]);
});

test('the Fargate quota limits the growth of Fargate services but not EC2 services', async () => {
  const example = ready();
  const onEc2 = example.services.flatMap((service) =>
    service.kind === 'ecs'
      ? [{ ...service, name: `${service.name}-ec2`, standby: { ...service.standby, cluster: 'ec2' } }]
      : [],
  );
  const app = { ...example, services: [...example.services, ...onEc2] };
  const read = fakeAnswers(withoutQuota((cluster) => ({ launchType: cluster === 'ec2' ? 'EC2' : 'FARGATE' })));
  const readShare = (service: string) =>
    ECS_LOAD_READER.readGrowthShareInQuota?.(
      { app, fleet: { shop: app }, read },
      service,
      (_, { active }) => active.max,
    );
  expect([await readShare('web'), await readShare('web-ec2')]).toEqual([0, 1]);
});
