import { expect, test } from 'vitest';
import { toAccountWords } from '../../../../cli/audit/account-words.ts';
import type { ApplicationConfig } from '../../../../core/base/config/schema.ts';
import { cachesCheck } from '../../../../core/readiness/containers/caches.ts';
import { buildApplicationAudit } from '../../../cli/audit-results.ts';
import { getShop } from '../../fixture.ts';
import { HEALTHY_ANSWERS } from '../healthy.ts';
import { fakeAnswers, gone, NOW, ready, verdicts } from '../world.ts';

/** The distinct verdicts on tasks that name the endpoint, where home has one replication group, which is not replicated. */
async function checkEndpoint(endpoint: string, groupId: string): Promise<readonly string[]> {
  const environment = [{ name: 'CACHE', value: `redis://${endpoint}.use1.cache.amazonaws.com:6379` }];
  const found = await verdicts(cachesCheck, {
    ...HEALTHY_ANSWERS,
    'ecs:DescribeTaskDefinition': {
      taskDefinition: { containerDefinitions: [{ name: 'web', image: 'web:1', environment }] },
    },
    'elasticache:DescribeReplicationGroups': ({ input }) => {
      if (input['ReplicationGroupId'] !== groupId) throw gone('such group');
      return { ReplicationGroups: [{}] };
    },
  });
  return [...new Set(found)];
}

test.each([
  ['shop.abc123.ng.0001', 'shop'],
  ['shop-ro.abc123.ng.0001', 'shop'],
  ['shop-001.abc123.0001', 'shop'],
  ['shop-0002-001.abc123.0001', 'shop'],
  ['shop.abc123.clustercfg', 'shop'],
  ['master.shop.abc123', 'shop'],
  ['replica.my-shop.abc123', 'my-shop'],
  ['clustercfg.shop.abc123', 'shop'],
  ['my-shop-001.my-shop.abc123', 'my-shop'],
  ['shop-0002-001.shop.abc123', 'shop'],
  ['shop-ro.abc123.ng.0001', 'shop-ro'],
  ['shop-2026-001.abc123.0001', 'shop-2026'],
  ['master.abc123.ng.0001', 'master'],
])('the cache endpoint %s belongs to the replication group %s', async (endpoint, groupId) => {
  expect(await checkEndpoint(endpoint, groupId)).toEqual([`warn: not-replicated ${groupId}`]);
});

test.each([
  ['pages.abc123.cfg', 'pages'],
  ['pages-abc123.serverless', 'pages-abc123'],
])('the cache endpoint %s is reported as not replicable', async (endpoint, name) => {
  expect(await checkEndpoint(endpoint, 'shop')).toEqual([`warn: not-replicable ${name}`]);
});

/** Returns the first finding about tasks that use the healthy Global Datastore `ldgnf-sessions`. */
async function findProblem(
  app: ApplicationConfig,
  others: object = {},
  role = 'master',
  inStandby = 'sessions.abc123.usw2',
) {
  const read = fakeAnswers({
    ...HEALTHY_ANSWERS,
    'elasticache:DescribeGlobalReplicationGroups': JSON.parse(
      JSON.stringify(HEALTHY_ANSWERS['elasticache:DescribeGlobalReplicationGroups']).replace('us-west-2', app.standby),
    ),
    'ecs:DescribeTaskDefinition': ({ region }) => {
      const value = `${role}.${region === app.home ? 'sessions.abc123.use1' : inStandby}.cache.amazonaws.com`;
      return {
        taskDefinition: {
          containerDefinitions: [{ name: 'web', image: 'web:1', environment: [{ name: 'CACHE', value }] }],
        },
      };
    },
  });
  const outcomes = await cachesCheck.run({ appName: 'shop', app, fleet: { shop: app, ...others }, read, now: NOW });
  return outcomes.find((outcome) => outcome.verdict !== 'pass');
}

test('a Global Datastore is left behind unless muster.yaml lists it, or tasks only read from it', async () => {
  expect((await findProblem(getShop()))?.leftBehind).toEqual({ part: 'cache', name: 'ldgnf-sessions' });
  expect(await findProblem(ready())).toBeUndefined();
  expect(await findProblem(getShop(), {}, 'replica')).toBeUndefined();
});

test('the warning allows for another application or an own step that moves the cache', async () => {
  const leftBehind = { mayBeMoved: true };
  expect(await findProblem(getShop(), { blog: ready() })).toMatchObject({
    what: expect.stringContaining('moves with blog'),
    leftBehind,
  });
  const withStep = { ...getShop(), steps: { ready: {} } } as ApplicationConfig;
  expect(await findProblem(withStep)).toMatchObject({ fix: expect.stringContaining('your own step'), leftBehind });
});

test('an audit without a muster.yaml advises no key for an unlisted Global Datastore', async () => {
  const { what = '', fix = '' } = (await findProblem(getShop())) ?? {};
  const findings = [{ check: 'caches', verdict: 'warn', what, fix, part: null, side: null }] as const;
  expect(toAccountWords({ ...buildApplicationAudit('shop', 'not-ready'), findings }).findings).toMatchObject([
    { fix: 'promote its cache in each move, because AWS never does' },
  ]);
});

test.each([
  ['ap-northeast-2', 'apn2'],
  ['ap-northeast-2', 'apne2'],
  ['ap-northeast-3', 'apn3'],
])('a standby in %s that uses another cache is found by %s', async (standby, code) => {
  const app = { ...ready(), standby };
  expect((await findProblem(app, {}, 'master', `other.abc123.${code}`))?.id).toMatch(/^other-cache/);
  expect(await findProblem(app, {}, 'master', `sessions.abc123.${code}`)).toBeUndefined();
});
