import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import type { ApplicationConfig } from '../../../../core/base/config/schema.ts';
import { HealthObserver } from '../../../../lambdas/plan/health-observer.ts';
import { findServingProblem, preflight } from '../../../../lambdas/steps/preflight/step.ts';
import {
  approvedOperation,
  buildPlanAndFacts,
  eventAt,
  getShop,
  listMembers,
  STANDBY_CLUSTER,
} from '../../../core/fixture.ts';
import { type FakeAwsAnswer, fakeAws, timeoutError } from '../../aws.ts';
import { played } from '../../played.ts';
import { fakeNetwork, stubNetwork } from '../../web.ts';
import { buildObserveContext } from '../observe-context.ts';

const HOME_IP = '192.0.2.1';
const SERVED_MOVE = approvedOperation([], buildPlanAndFacts('healthy'));

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  fakeNetwork.resolve = () => [HOME_IP];
  stubNetwork();
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

describe('preflight, after the approval', () => {
  const from = buildPlanAndFacts('lost');
  const database = (writer: 'home' | 'standby', lag_ms = 200): Readonly<Record<string, FakeAwsAnswer>> => ({
    DescribeGlobalClusters: {
      GlobalClusters: [
        {
          Status: 'available',
          GlobalClusterMembers: listMembers(writer).map(({ clusterArn, isWriter }) => ({
            DBClusterArn: clusterArn,
            IsWriter: isWriter,
          })),
        },
      ],
    },
    DescribeDBClusters: (input: { DBClusterIdentifier: string }) =>
      input.DBClusterIdentifier === 'shop-usw2'
        ? {
            DBClusters: [
              {
                DBClusterArn: STANDBY_CLUSTER,
                Status: 'available',
                EngineVersion: '16.4',
                GlobalClusterIdentifier: 'shop',
              },
            ],
          }
        : timeoutError(),
    DescribeDBInstances: { DBInstances: [{ DBInstanceIdentifier: 'i', DBInstanceStatus: 'available' }] },
    GetMetricData: ({ EndTime }: { EndTime: Date }) => ({
      MetricDataResults: [{ Id: 'metric0', Values: [lag_ms], Timestamps: [new Date(EndTime.getTime() - 100_000)] }],
    }),
    DescribeServices: (_: never, { region }: { region: string }) =>
      region === 'us-west-2' ? { services: [{ status: 'ACTIVE', desiredCount: 1, runningCount: 1 }] } : timeoutError(),
    DescribeScalableTargets: {},
    DescribeTargetHealth: {},
    DescribeScheduledActions: {},
  });
  const go = async (
    answers: Readonly<Record<string, FakeAwsAnswer>>,
    options: Parameters<typeof buildObserveContext>[2] = {},
    seconds = 70,
  ) => {
    const calls = fakeAws(answers);
    const { context } = buildObserveContext('preflight', seconds, { from, ...options });
    const seen = await played(preflight.observe(context));
    return { calls, seen, decision: preflight.decide(seen, context) };
  };
  beforeEach(() => {
    fakeNetwork.ask = () => 'silence';
  });
  test('preflight passes when the home region is still unreachable', async () => {
    const { decision } = await go(database('home'));
    expect(decision).toMatchObject({
      do: 'done',
      outcome: 'done',
      data: { home: 'silent', silentSince: '2026-11-20T23:14:03.000Z' },
    });
  });
  const stoppableHome = {
    ...database('home'),
    DescribeServices: { services: [{ status: 'ACTIVE', desiredCount: 6, runningCount: 6 }] },
  };
  test('preflight asks once more when home serves users again', async () => {
    fakeNetwork.ask = () => ({ status: 200 });
    expect((await go(database('home'), {}, 45)).decision).toMatchObject({ do: 'ask', isRenewal: true });
  });
  test('preflight asks for approval again when a home that answers raises the possible data loss', async () => {
    fakeNetwork.ask = () => ({ status: 503 });
    expect((await go(stoppableHome, {}, 45)).seen).toMatchObject({ data: { home: 'answered', silentSince: null } });
    expect((await go(stoppableHome, {}, 70)).decision).toMatchObject({
      do: 'ask',
      why: expect.stringContaining('60 s'),
    });
  });
  test('preflight assumes that a silent home wrote data if the reconciler saw it recover', async () => {
    const back = eventAt(
      { type: 'home-observed', by: 'muster:reconciler', data: { verdict: 'healthy', says: '' } },
      40,
    );
    const { seen } = await go(database('home'), { events: [back] }, 45);
    expect(seen).toMatchObject({ data: { home: 'answered', silentSince: null } });
  });
  test('preflight of a planned move reads the DNS records only once', async () => {
    const { calls } = await go(database('home'), { from: buildPlanAndFacts('healthy') });
    expect(fakeNetwork.sent.length).toBeGreaterThanOrEqual(20);
    expect(calls.filter(({ name }) => name === 'ListResourceRecordSets')).toHaveLength(1);
  });
  test('preflight requests approval of a new plan when the writer has already moved', async () => {
    const { seen, decision } = await go(database('standby'));
    expect(seen.why).toBeDefined();
    expect(decision).toMatchObject({ do: 'ask', plan: { database: { method: 'adopt' } } });
  });
  test('with RDS unreachable, preflight passes only if the data loss stays within the approved limit', async () => {
    const unseen = { ...database('home'), DescribeGlobalClusters: timeoutError() };
    expect((await go(unseen, {}, 70)).decision).toMatchObject({ do: 'done', data: { home: 'silent' } });
    fakeNetwork.ask = () => ({ status: 503 });
    const answering = { ...stoppableHome, DescribeGlobalClusters: timeoutError() };
    expect((await go(answering, {}, 45)).decision).toMatchObject({ do: 'done', data: { home: 'answered' } });
    const why = expect.stringMatching(/81 s.*60 s/);
    expect((await go(answering, {}, 70)).decision).toEqual({ do: 'wait', hasReadFailed: true, why });
  });
});

test.each<[string, 'failing' | 'silent', Partial<ApplicationConfig>, boolean]>([
  ['home fails', 'failing', {}, true],
  ['home is silent', 'silent', {}, false],
  ['the key is false', 'failing', { verify: { ...getShop().verify, needsWriter: false } }, false],
  ['there is no database', 'failing', { database: { kind: 'none' } }, false],
])('a failback suggests verify.needsWriter only if that can help: %s', async (_, result, change, isSuggested) => {
  vi.spyOn(HealthObserver.prototype, 'probeHome').mockResolvedValue({
    part: 'frontDoor',
    what: 'application',
    result,
    detail: 'no page',
  });
  const base = buildObserveContext('preflight', 200).context;
  const context: typeof base = {
    ...base,
    configuredApp: { ...base.app, ...change },
    operation: { ...SERVED_MOVE, plan: { ...SERVED_MOVE.plan, kind: 'failback' } },
    elapsed_s: 120,
  };

  const decision = preflight.decide(await preflight.observe(context), context);

  expect(decision).toMatchObject({ do: 'pause', why: expect.stringContaining('us-east-1 does not serve: no page') });
  expect(JSON.stringify(decision).includes('abort, and deploy verify.needsWriter: true')).toBe(isSuggested);
});

test.each([
  ['failing', undefined, undefined],
  ['failing', false, expect.stringContaining('does not serve')],
  ['silent', undefined, expect.stringContaining('does not serve')],
] as const)(
  'while users are down, only a home that may need the writer is left to the gate: %s, needsWriter %s',
  async (result, needsWriter, problem) => {
    const probe = { part: 'frontDoor', what: 'application', result, detail: 'no page' } as const;
    vi.spyOn(HealthObserver.prototype, 'probeHome').mockResolvedValue(probe);
    const app = { ...getShop(), verify: { ...getShop().verify, needsWriter } };
    expect(await findServingProblem(app, approvedOperation([], buildPlanAndFacts('lost')))).toEqual(problem);
  },
);
