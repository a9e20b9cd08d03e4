import { describe, expect, test } from 'vitest';
import type { RecordSetSummary } from '../../../core/aws/record-sets.ts';
import type { DrillStepCheck } from '../../../core/base/check-results.ts';
import type { DrillConfig } from '../../../core/base/config/drill.ts';
import { known, unknown } from '../../../core/base/observed.ts';
import { planDrill } from '../../../core/plan/drill.ts';
import type { Decision } from '../../../lambdas/runner/step.ts';
import { checkStore } from '../../../lambdas/steps/check-stores.ts';
import { evaluateHealthResponses } from '../../../lambdas/steps/health-checks/step.ts';
import { computeCapacityShare, decideScaleTest } from '../../../lambdas/steps/scale-test/step.ts';
import { evaluateSmokeTest } from '../../../lambdas/steps/smoke-tests/step.ts';
import { decideTestRecord, isTestRecordPropagated } from '../../../lambdas/steps/test-record/step.ts';
import { wellCopied } from '../../core/data/buckets.ts';
import { buildTopology, getShop, observedService, STANDBY } from '../../core/fixture.ts';
import { buildStepContext, listActingEvents, listDecidedActs } from './fixture.ts';

const NAME = 'standby-test.example.com';
const drill: DrillConfig = { record: NAME, smokeTests: [], tables: [], buckets: [], scaleOut_percent: 50 };
const app = { ...getShop(), drill };
const planned = planDrill('shop', app, buildTopology('healthy'));
if (!planned.ok) throw new Error(planned.failure.sentence);
const context = (seconds: number) => buildStepContext('test-record', seconds, { from: planned.value, app });
const results = (checks: readonly DrillStepCheck[]): readonly DrillStepCheck['result'][] =>
  checks.map(({ result }) => result);
const checksIn = (decision: Decision<unknown, { readonly checks: readonly DrillStepCheck[] }>) =>
  decision.do === 'done' ? results(decision.data?.checks ?? []) : decision.do;

describe('the test record', () => {
  const own: RecordSetSummary = {
    name: NAME,
    type: 'A',
    target: app.traffic.standby.target,
    setIdentifier: undefined,
    routing: undefined,
    healthCheckId: undefined,
    evaluatesHealth: false,
  };
  const answer = (...addresses: readonly (readonly string[] | undefined)[]) =>
    addresses.map((one, index) => ({ resolver: `1.1.1.${index}`, addresses: one, isPointingHome: false }));
  const decide = (sets: readonly RecordSetSummary[], answers: ReturnType<typeof answer> = []) =>
    checksIn(decideTestRecord({ sets, answers }, context(200)));

  test('creates the test DNS record and waits until every responding resolver returns it', () => {
    expect(decide([])).toBe('change');
    expect(decide([own])).toBe('wait');
    expect(decide([own], answer(['203.0.113.1'], []))).toBe('wait');
    expect(decide([own], answer(['203.0.113.1'], undefined))).toEqual(['pass']);
    expect(decide([own], answer(undefined, undefined))).toBe('wait');
  });

  test('does not resolve the test DNS record before it exists', () => {
    expect(isTestRecordPropagated([], context(600))).toBe(false);
    expect(isTestRecordPropagated([own], context(600))).toBe(true);
  });

  test('a drill fails rather than overwrite an existing DNS record', () => {
    expect(decide([{ ...own, target: app.traffic.home.target }])).toEqual(['fail']);
    expect(decide([own, { ...own, type: 'AAAA', target: '2001:db8::1' }])).toEqual(['fail']);
  });
});

describe('a smoke test', () => {
  const http = {
    kind: 'http',
    name: 'page',
    url: 'https://x/',
    status: 200,
    contains: 'Shop',
    within_ms: 100,
  } as const;
  test.each([
    [
      'passes on a timely response with the expected status and text',
      { status: 200, hasExpectedText: true, took_ms: 100 },
      'pass',
    ],
    ['fails on an unexpected status', { status: 500, hasExpectedText: true, took_ms: 5 }, 'fail'],
    ['fails when the expected text is missing', { status: 200, hasExpectedText: false, took_ms: 5 }, 'fail'],
    ['fails when the response is too slow', { status: 200, hasExpectedText: true, took_ms: 101 }, 'fail'],
  ] as const)('an HTTP smoke test %s', (_, answered, result) => {
    expect(evaluateSmokeTest(http, answered).result).toBe(result);
  });
  test('a Lambda smoke test fails when its function throws', () => {
    const test_ = { kind: 'lambda', name: 'checkout', function: 'f', within_ms: 100 } as const;
    expect(evaluateSmokeTest(test_, { hasExpectedText: true, took_ms: 5, hasThrown: false }).result).toBe('pass');
    expect(evaluateSmokeTest(test_, { hasExpectedText: true, took_ms: 5, hasThrown: true })).toMatchObject({
      result: 'fail',
      says: expect.stringContaining('read the log of f'),
    });
  });
});

test('a drill fails when one of ten health checks fails', () => {
  const good = { took_ms: 20, fault: undefined };
  expect(evaluateHealthResponses({ addressProblem: undefined, responses: Array(10).fill(good) }, app).result).toBe(
    'pass',
  );
  expect(
    evaluateHealthResponses(
      {
        addressProblem: undefined,
        responses: [...Array(9).fill(good), { took_ms: 3, status: 503, fault: 'HTTP 503' }],
      },
      app,
    ),
  ).toMatchObject({ result: 'fail', says: '9 of 10; HTTP 503' });
  expect(evaluateHealthResponses({ addressProblem: 'no address', responses: [] }, app).result).toBe('not-measured');
});

test('attributes HTTP 503 to the standby’s closed listener unless `drill.host` bypasses it', () => {
  const closed = {
    addressProblem: undefined,
    responses: Array(10).fill({ took_ms: 3, status: 503, fault: 'HTTP 503' }),
  };
  const listener = { arn: 'listener', activeTargetGroupArn: 'group' };
  expect(evaluateHealthResponses(closed, { listener, verify: { ...app.verify, needsWriter: true } })).toMatchObject({
    result: 'fail',
    cause: 'closed-listener',
    says: expect.stringMatching(/closed until a promote.*drill\.host/),
  });
  const drill = { host: 'test.example.com' } as NonNullable<Parameters<typeof evaluateHealthResponses>[1]['drill']>;
  for (const open of [app, { ...app, listener, drill }])
    expect(evaluateHealthResponses(closed, open).cause).toBeUndefined();
});

test.each([
  [true, [500, 503], 'not-measured'],
  [true, [200, 503], 'fail'],
  [true, [404, 404], 'fail'],
  [true, [undefined, 503], 'fail'],
  [false, [503, 503], 'fail'],
  [undefined, [503, 503], 'fail'],
])('with `needsWriter: %s`, a drill judges the statuses %j as %s', (needsWriter, statuses, result) => {
  const responses = statuses.map((status) => ({
    took_ms: 3,
    ...(status && { status }),
    fault: status === 200 ? undefined : 'it failed',
  }));
  const verify = { ...app.verify, needsWriter };
  expect(evaluateHealthResponses({ addressProblem: undefined, responses }, { verify }).result).toBe(result);
});

test.each([
  ['keeps up', { latency_s: [{ value: 4, age_s: 60 }], pendingObjects: [] }, 'pass'],
  ['is late', { latency_s: [{ value: 901, age_s: 60 }], pendingObjects: [] }, 'fail'],
  ['is silent', undefined, 'not-measured'],
] as const)('a drill judges a bucket whose replication %s', (_, metrics, result) => {
  const pair = { kind: 's3-bucket', home: 'images-use1', standby: 'images-usw2' } as const;
  const copy = wellCopied(pair.home, pair.standby);
  const seen = metrics === undefined ? unknown('no answer') : known({ ...copy, metrics: known([metrics]) });
  expect(checkStore(pair, seen, { from: app.home, to: app.standby })).toMatchObject({
    name: 'copy of bucket images-use1',
    result,
  });
});

describe('a drill’s scale-up', () => {
  const seen = (web: number, orders: number) => [
    known(observedService({ desired: web, running: web, healthy: web, min: web, max: 24 })),
    known(
      observedService({ name: 'orders', desired: orders, running: orders, healthy: undefined, min: orders, max: 12 }),
    ),
  ];
  const begin = (list: ReturnType<typeof seen>) => decideScaleTest(list, { app, elapsed_s: 1, state: undefined });
  const decide = (list: ReturnType<typeof seen>, elapsed_s: number) => {
    const { state } = buildStepContext('scale-test', 200, {
      events: listActingEvents('scale-test', begin(seen(1, 0)), 101),
    });
    return checksIn(decideScaleTest(list, { app, elapsed_s, state }));
  };

  test.each([
    [1, 0, { min: 1, desired: 1, max: 4 }],
    [1, 1, { min: 2, desired: 2, max: 4 }],
    [50, 1, { min: 3, desired: 3, max: 4 }],
    [100, 1, { min: 6, desired: 6, max: 6 }],
    [50, 6, { min: 7, desired: 7, max: 7 }],
    [50, 24, { min: 24, desired: 24, max: 24 }],
  ])('a share of %i percent beside %i running tasks is %j', (percent, count, capacity) => {
    expect(computeCapacityShare({ active: { min: 4, desired: 6, max: 24 } }, percent, count)).toEqual(capacity);
  });

  test('a drill counts from the running tasks, and leaves a service at `active.max` alone', () => {
    expect(listDecidedActs(begin(seen(9, 12)))).toMatchObject([
      { service: { name: 'web' }, capacity: { desired: 10 } },
    ]);
    expect(checksIn(begin(seen(24, 12)))).toEqual(['warn', 'warn']);
  });

  test('a drill raises each count once, and fails when its tasks do not start in time', () => {
    expect(decide(seen(3, 2), 40)).toEqual(['pass', 'pass']);
    const short = [
      known(observedService({ desired: 3, running: 1, healthy: 1, min: 3, max: 24 })),
      ...seen(3, 2).slice(1),
    ];
    expect(decide(short, 40)).toBe('wait');
    expect(decide(short, 601)).toEqual(['fail', 'pass']);
  });
});

test('a drill’s plan involves only the standby region', () => {
  expect([planned.value.plan.from, planned.value.plan.to]).toEqual([STANDBY, STANDBY]);
});
