import { expect, test } from 'vitest';
import { ECS_LOAD_READER, ecsQuotasCheck } from '../../../../../core/compute/ecs/checks/quotas.ts';
import { HEALTHY_ANSWERS } from '../../../features/readiness/healthy.ts';
import { type Answers, fakeAnswers, ready, verdicts } from '../../../features/readiness/world.ts';

const withProviders = (...names: readonly string[]) => ({
  capacityProviderStrategy: names.map((capacityProvider) => ({ capacityProvider })),
});

/** A standby without any quota. `getCapacity` says where the services of a cluster run. */
const withoutQuota = (getCapacity: (cluster: unknown) => object): Answers => ({
  ...HEALTHY_ANSWERS,
  'servicequotas:GetServiceQuota': { Quota: { Value: 0 } },
  'ecs:DescribeServices': ({ input }) => ({
    services: [{ status: 'ACTIVE', taskDefinition: 'web:1', ...getCapacity(input['cluster']) }],
  }),
});

test.each<[capacity: object, isCounted: boolean]>([
  [{ launchType: 'FARGATE' }, true],
  [withProviders('FARGATE'), true],
  [withProviders('FARGATE_SPOT', 'FARGATE'), true],
  [{}, true],
  [{ launchType: 'EC2' }, false],
  [{ launchType: 'EXTERNAL' }, false],
  [withProviders('FARGATE_SPOT'), false],
  [withProviders('own-instances'), false],
])('a service with %j counts against the Fargate quota: %s', async (capacity, isCounted) => {
  const answers = withoutQuota(() => capacity);
  expect(await verdicts(ecsQuotasCheck, answers)).toEqual(isCounted ? [expect.stringMatching(/^fail: desired 0/)] : []);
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
