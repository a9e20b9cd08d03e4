import * as v from 'valibot';
import { expect, test } from 'vitest';
import type { ReadinessCheckId } from '../../../core/base/readiness-ids.ts';
import { hasPassed, listNotChecked, ReadError } from '../../../core/checks/check.ts';
import { describeContainers } from '../../../core/compute/eks/containers.ts';
import { DeploymentSchema } from '../../../core/compute/eks/objects.ts';
import { COUNT_OBSERVATION_FORMAT } from '../../../core/drivers/answers.ts';
import { getReadinessCheck } from '../../../core/readiness/checks.ts';
import { applyCheckResults } from '../../../core/readiness/ready.ts';
import { withDriver } from '../../../sandbox/rehearsal/scenarios/count-drivers.ts';
import { getShop, HOME, STANDBY } from '../fixture.ts';
import { HEALTHY_ANSWERS } from './healthy.ts';
import { type Answers, gone, inStandby, NOW, runCheckWith } from './world.ts';

const COUNTS = { desired: 1, ready: 1, present: 1 };
const DATABASE = `shop.c0example.${HOME}.rds.amazonaws.com`;
const PROXY = `shop.proxy-0123456789ab.${HOME}.rds.amazonaws.com`;
const QUEUE = `https://sqs.${HOME}.amazonaws.com/111122223333/orders`;
const toImage = (region: string): string => `111122223333.dkr.ecr.${region}.amazonaws.com/web:1`;

/** Returns the driver's answer for a Deployment with this pod. */
const observePod = (spec: object) => ({
  ...COUNTS,
  containers: describeContainers(
    v.parse(DeploymentSchema, { metadata: { name: 'web' }, spec: { template: { spec } }, status: {} }),
  ),
});
const withEnv = (...env: object[]) => observePod({ containers: [{ name: 'web', image: 'nginx', env }] });
const withValue = (value: string) => withEnv({ name: 'A', value });
const withImage = (region: string) => observePod({ initContainers: [{ name: 'migrate', image: toImage(region) }] });
const FROM_SECRET = withEnv({ name: 'A', valueFrom: { secretKeyRef: { name: 'db', key: 'a' } } });

const refuse = (): never => {
  throw gone('such thing');
};
const ANSWERS: Answers = {
  ...HEALTHY_ANSWERS,
  'ecr:DescribeImages': ({ region, input }) => {
    if (input['repositoryName'] === 'denied') throw new ReadError('denied', 'ecr', 'no permission', '');
    return { imageDetails: [{ imageDigest: region }] };
  },
  'cognito-idp:DescribeUserPool': ({ input }) =>
    input['UserPoolId'] === `${HOME}_elsewhere` ? refuse() : { UserPool: { EstimatedNumberOfUsers: 1 } },
  'sqs:GetQueueUrl': refuse,
  'cognito-idp:ListUserPoolReplicas': refuse,
  'elasticache:DescribeReplicationGroups': refuse,
};

const check = (id: ReadinessCheckId, home: object, standby: object, kind: 'eks' | 'function' = 'eks') =>
  runCheckWith(
    getReadinessCheck(id),
    {
      ...ANSWERS,
      'lambda:InvokeFunction': (question) => ({
        Payload: Buffer.from(JSON.stringify(inStandby(question) ? standby : home)),
      }),
    },
    {
      ...getShop(),
      account: { id: '111122223333' } as NonNullable<ReturnType<typeof getShop>['account']>,
      services: getShop()
        .services.slice(0, 1)
        .map((service) => withDriver(kind, service)),
    },
  );
const listFindings = async (...args: Parameters<typeof check>): Promise<readonly string[]> =>
  (await check(...args)).flatMap(({ verdict, what }) => (verdict === 'pass' ? [] : `${verdict}: ${what}`));

test.each<[ReadinessCheckId, RegExp, object, object]>([
  ['home-references', /^fail: .* the image of migrate is in us-east-1/, withEnv(), withImage(HOME)],
  ['home-references', /^warn: .* the variable A of web names us-east-1$/, withEnv(), withValue(`pg://a:b@${DATABASE}`)],
  ['images', /^warn: migrate .* another image/, withImage(HOME), withImage(STANDBY)],
  ['service-settings', /^warn: web .* lacks variables that home has: A$/, withValue('1'), withEnv()],
  ['queues', /^fail: there is no queue orders/, withValue(QUEUE), withEnv()],
  ['user-pools', /^fail: .* has no replica/, withValue(`${HOME}_abcdefghi`), withEnv()],
  ['caches', /^warn: the cache shop/, withValue('master.shop.abc123.use1.cache.amazonaws.com'), withEnv()],
  ['database-proxies', /^warn: .* through none/, withValue(PROXY), withEnv()],
])(
  'the %s check reports %s once for containers on EKS or behind a custom driver',
  async (id, finding, home, standby) => {
    for (const kind of ['eks', 'function'] as const)
      expect(await listFindings(id, home, standby, kind)).toEqual([expect.stringMatching(finding)]);
  },
);

test('a variable from a Kubernetes Secret is reported as unchecked, not as missing', async () => {
  expect(await listFindings('queues', withValue(QUEUE), FROM_SECRET)).toEqual([]);
  expect(await listFindings('database-proxies', withValue(PROXY), FROM_SECRET)).toEqual([]);
  expect(await listFindings('service-settings', withValue('1'), FROM_SECRET)).toEqual([]);
  expect(hasPassed(await check('service-settings', FROM_SECRET, withEnv()))).toBe(false);
  expect(listNotChecked(await check('home-references', withEnv(), FROM_SECRET))).toContain(
    'the variables of web that have no plain value',
  );
});

test.each([undefined, 'hunter2', [{ name: 'web', environment: 'A=hunter2' }], [{ name: 'a\u001b[2J' }]])(
  'invalid container data %j from a driver is skipped without being echoed',
  async (containers) => {
    const outcomes = await check('home-references', COUNTS, { ...COUNTS, containers }, 'function');
    expect(outcomes).toEqual([
      { verdict: 'pass', notChecked: 'the images and variables of web, because its driver gives no valid containers' },
    ]);
  },
);

test('an existing container finding is kept while the driver returns errors', async () => {
  const id = 'home-references';
  const before = applyCheckResults(
    { passed: [], findings: [], told: [] },
    new Map([[id, await check(id, COUNTS, withImage(HOME))]]),
    NOW,
    NOW,
  );
  const outcomes = await check(id, COUNTS, { error: { kind: 'refused' } });
  expect(hasPassed(outcomes)).toBe(false);
  expect(applyCheckResults(before, new Map([[id, outcomes]]), NOW, NOW).findings).toMatchObject([
    { id: `image migrate web@${STANDBY}` },
  ]);
});

test('a driver that fails at home leaves its service not compared', async () => {
  expect(await check('service-settings', { error: { kind: 'refused' } }, withEnv())).toEqual([
    { verdict: 'pass', skippedIdPrefix: 'unlike-home web ', notChecked: 'whether web is set up as at home' },
  ]);
});

test('the driver expands variable references as Kubernetes does, and omits passwords', () => {
  const { containers } = withEnv(
    { name: 'REGION', value: STANDBY },
    { name: 'REGION', value: HOME },
    { name: 'PASSWORD', value: 'hunter2' },
    { name: 'URL', value: 'pg://ana:$(PASSWORD)@db.$(REGION).internal/$$(REGION)/$(LATER)' },
    { name: 'LATER', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } },
  );
  const environment = { REGION: HOME, PASSWORD: '', URL: `pg://db.${HOME}.internal/$(REGION)/$(LATER)` };
  expect(containers).toEqual([{ name: 'web', image: 'nginx', environment, hasUnreadVariables: false }]);
});

test('parsing a driver’s task counts strips the container details', () => {
  expect(v.parse(COUNT_OBSERVATION_FORMAT.schema, withValue(DATABASE))).toEqual(COUNTS);
});

const running = (image: string, name = 'web') => observePod({ containers: [{ name, image }] });

test.each<[ReadinessCheckId, string, (text: string) => object]>([
  ['images', `602401143452.dkr.ecr.${STANDBY}.amazonaws.com/denied:1`, running],
  ['images', '111122223333.dkr.ecr.eu-north-1.amazonaws.com/denied:1', running],
  ['images', 'ghcr.io/shop/web:1', running],
  ['queues', QUEUE.replace('111122223333', '444455556666'), withValue],
  ['queues', QUEUE.replace(HOME, 'eu-north-1'), withValue],
  ['user-pools', `${HOME}_elsewhere`, withValue],
])('the %s check lists %s as unchecked without reporting a finding', async (id, text, observe) => {
  expect(await listFindings(id, observe(text), observe(text))).toEqual([]);
  expect(listNotChecked(await check(id, observe(text), observe(text)))).toHaveLength(1);
});

test.each([`dkr.ecr.${STANDBY}.amazonaws.com`, `dkr.ecr-fips.${STANDBY}.amazonaws.com`, `dkr-ecr.${STANDBY}.on.aws`])(
  'access denied by the application’s own registry at %s gives an `unknown` verdict',
  async (host) => {
    expect(await listFindings('images', COUNTS, running(`111122223333.${host}/denied:1`))).toEqual([
      'unknown: no permission',
    ]);
  },
);

test.each([
  ['ghcr.io/web:41', 'ghcr.io/web:17', 1],
  ['web:1@sha256:a', 'web:1@sha256:b', 1],
  ['web:1@sha256:a', 'web:2@sha256:a', 0],
  ['one.example:5000/web', 'two.example:5001/web', 0],
  [`web:1-${HOME}`, `web:1-${STANDBY}`, 0],
])('comparing the images %s and %s across regions gives %i warnings', async (home, standby, count) => {
  expect(await listFindings('images', running(home), running(standby, 'web-dr'))).toHaveLength(count);
});

test('readiness ignores a value that contains an unresolved Kubernetes variable reference', async () => {
  const queue = withValue(`${QUEUE}-$(STAGE)`);
  expect(await listFindings('queues', queue, queue)).toEqual([]);
  expect(await listFindings('database-proxies', withValue(PROXY), withValue('pg://$(HOST)/shop'))).toEqual([]);
});
