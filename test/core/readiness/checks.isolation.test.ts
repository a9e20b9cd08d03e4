import { expect, test } from 'vitest';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { type ReadRequest, runCheckSafely } from '../../../core/checks/check.ts';
import { getReadinessCheck } from '../../../core/readiness/checks.ts';
import { asGroup } from '../../../sandbox/rehearsal/scenarios/aws.ts';
import { withIsolation } from '../../../sandbox/rehearsal/scenarios/isolation.ts';
import { buildTestConfig, getShop } from '../fixture.ts';
import { type Answers, fakeAnswers, NOW } from './world.ts';

const { applications: fleet } = withIsolation('shop')(buildTestConfig());
const isolated = getShop({ ...buildTestConfig(), applications: fleet });
const [A, B] = ['subnet-0a1b2c3d', 'subnet-0e4f5a6b'];

const tasksIn = (ofShop: readonly string[] | undefined, ofBlog = ['subnet-of-blog']): Answers => ({
  'ecs:DescribeServices': ({ input }: ReadRequest<unknown>) => {
    const subnets = input['cluster'] === 'shop' ? ofShop : ofBlog;
    return { services: [{ status: 'ACTIVE', networkConfiguration: subnets && { awsvpcConfiguration: { subnets } } }] };
  },
});
const table = (routes: number, association: object) => ({
  Routes: Array(routes).fill({}),
  Associations: [association],
});
const quota = (Value: number): Answers => ({ 'servicequotas:GetServiceQuota': { Quota: { Value } } });
const SOUND: Answers = {
  ...tasksIn([A, B]),
  ...quota(357),
  'ec2:DescribeSubnets': {
    Subnets: [A, B].map((SubnetId) => ({
      SubnetId,
      VpcId: 'vpc-1',
      AvailabilityZone: 'a',
      AvailableIpAddressCount: 9,
    })),
  },
  'ec2:DescribeRouteTables': {
    RouteTables: [table(40, { SubnetId: 'subnet-other' }), table(3, { Main: true }), table(7, { SubnetId: B })],
  },
};

async function find(answers: Answers, app: ApplicationConfig = isolated): Promise<readonly string[]> {
  const context = { appName: 'shop', app, fleet, read: fakeAnswers({ ...SOUND, ...answers }), now: NOW };
  const outcomes = await runCheckSafely(() => getReadinessCheck('isolation').run(context));
  return outcomes.flatMap((outcome) => (outcome.verdict === 'pass' ? [] : [`${outcome.verdict}: ${outcome.id}`]));
}

test.each<[string, Answers, readonly string[]]>([
  ['the subnets of the tasks, with just enough room for routes', {}, []],
  ['a subnet without tasks', tasksIn([A]), [`fail: foreign ${B}`]],
  ['tasks whose subnets AWS does not name', tasksIn(undefined), [`warn: foreign ${A}, ${B}`]],
  ['tasks in one more subnet', tasksIn([A, B, 'subnet-c']), ['warn: uncut subnet-c']],
  ['another application in a subnet', tasksIn([A, B], [B]), ['warn: shared blog']],
  ['one route too few', quota(356), ['warn: routes 356']],
  ['no route tables in the answer', { 'ec2:DescribeRouteTables': {} }, ['unknown: nonsense ec2:DescribeRouteTables']],
])('the network isolation check evaluates %s', async (_, answers, found) => {
  expect(await find(answers)).toEqual(found);
});

test('isolating a home other than us-east-1 needs 250 routes', async () => {
  const app = { ...isolated, home: 'eu-west-1' };
  expect([await find(quota(257), app), await find(quota(256), app)]).toEqual([[], ['warn: routes 256']]);
});

test('the isolation check includes the subnets of an Auto Scaling group', async () => {
  const app = { ...isolated, services: isolated.services.map(asGroup) };
  const groupIn = (VPCZoneIdentifier: string) => ({
    'autoscaling:DescribeAutoScalingGroups': { AutoScalingGroups: [{ VPCZoneIdentifier }] },
  });
  expect([await find(groupIn(`${A}, ${B}`), app), await find(groupIn(A), app)]).toEqual([[], [`fail: foreign ${B}`]]);
});

test('the isolation check makes no call if isolation is not configured', async () => {
  expect(
    await getReadinessCheck('isolation').run({
      appName: 'shop',
      app: getShop(),
      fleet,
      read: fakeAnswers({}),
      now: NOW,
    }),
  ).toEqual([]);
});
