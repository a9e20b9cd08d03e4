import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { Act } from '../../../../core/aws/acts.ts';
import { known } from '../../../../core/base/observed.ts';
import type { StoreCopyFaults, StoreLoss } from '../../../../core/data/store.ts';
import type { HomeHistory } from '../../../../core/operation/folds/home.ts';
import type { Operation } from '../../../../core/operation/operation.ts';
import { computeLargestLoss, observeStoreLoss } from '../../../../lambdas/steps/report/loss.ts';
import { at, wellCopied } from '../../../core/data/buckets.ts';
import {
  approvedOperation,
  buildPlanAndFacts,
  buildTerms,
  getShop,
  HOME,
  STANDBY,
  timeAt,
} from '../../../core/fixture.ts';
import { type FakeAwsAnswer, fakeAws, timeoutError } from '../../aws.ts';
import {
  FILES,
  NOW_MS,
  neverAnswer,
  outwait,
  restoreAll,
  storeAnswers,
  stubEnvironment,
} from '../../data/stores-fixture.ts';
import { fakeNetwork, stubNetwork } from '../../web.ts';
import { stepDone } from '../fixture.ts';

beforeEach(stubEnvironment);
afterEach(restoreAll);

const app = { ...getShop(), data: [FILES] };
const topology = { stores: [known(wellCopied(FILES.home, FILES.standby))] };
const withHome = (operation: Operation, change: Partial<HomeHistory>): Operation => ({
  ...operation,
  home: { ...operation.home, ...change },
});
const silentPreflight = stepDone('preflight', 70, 'done', { home: 'silent', silentSince: timeAt(3) });
const forced = approvedOperation([silentPreflight], buildPlanAndFacts('lost', { app, topology }), buildTerms(app));
const plannedMove = approvedOperation([], buildPlanAndFacts('healthy', { app, topology }), buildTerms(app));

describe('the reported data loss of a failover', () => {
  const failover = { by: 'failover', copiedUntil: timeAt(-57), why: '' } as const;
  const fence = (state: 'fenced' | 'draining' | 'unreachable') => ({
    fence: { fence: state, detail: '', at: timeAt(600) },
  });

  test.each<[string, Partial<HomeHistory>, number | null]>([
    ['ends at home’s outage if the fence found home unreachable', fence('unreachable'), 60],
    ['ends at home’s outage if home has not answered since', { answeredAt: timeAt(2) }, 60],
    ['is unbounded if the fence saw tasks running at home', fence('draining'), null],
  ])('a failover’s data loss %s', (_, home, rpo_s) => {
    expect(computeLargestLoss(withHome(forced, home), failover, 'silent', undefined).rpo_s).toBe(rpo_s);
  });

  test('the report gives the start and end of the data loss window', () => {
    expect(computeLargestLoss(forced, failover, 'silent', undefined).how).toMatch(
      /until 23:13:03 UTC .* us-east-1 answered no check from 23:14:03 UTC on$/,
    );
  });

  test.each([
    [
      null,
      { rpo_s: 657, how: expect.stringContaining('nothing of it was seen to run in us-east-1 from 23:24:00 UTC on') },
    ],
    [
      'writes are forwarded',
      { rpo_s: null, isUnbounded: true, how: expect.stringMatching(/writes are forwarded.*old writer$/) },
    ],
  ])('the fence limits data loss only if the standby cannot write to home: %s', (writesAcross, expected) => {
    const operation = { ...withHome(forced, fence('fenced')), facts: { ...forced.facts, writesAcross } };
    expect(computeLargestLoss(operation, failover, 'answered', undefined)).toMatchObject(expected);
  });

  test.each([
    ['does not limit the data loss by itself', undefined, null],
    ['limits the data loss if it has blocked the listeners', { listeners: ['arn:listener'] }, 657],
  ])('a fence without services %s', (_, listeners, rpo_s) => {
    const terms = buildTerms({ ...app, services: [], ...(listeners && { fence: listeners }) });
    const facts = { ...forced.facts, writesAcross: null };
    const operation = { ...withHome(forced, fence('fenced')), facts, request: { ...forced.request, terms } };
    expect(computeLargestLoss(operation, failover, 'answered', undefined).rpo_s).toBe(rpo_s);
  });

  test.each(['silent', 'answered'] as const)(
    'data loss is not measured without a lag data point (home: `%s`)',
    (home) => {
      const stopped = withHome(forced, {
        ...fence('unreachable'),
        previousFence: { ...fence('fenced').fence, at: timeAt(200) },
      });
      expect(
        computeLargestLoss(stopped, { ...failover, copiedUntil: null, why: 'no data point' }, home, undefined),
      ).toEqual({ rpo_s: null, how: 'not measured: no data point' });
    },
  );

  const acting = (kind: Act['kind'], region: string, seconds: number) => ({
    fenceActs: [{ act: { kind, region }, at: timeAt(seconds) }] as unknown as HomeHistory['fenceActs'],
  });
  test.each<[string, Partial<HomeHistory>, string]>([
    ['is when home was first seen answering', { states: [{ state: 'impaired', at: timeAt(120) }] }, '23:16'],
    ['ignores an observation that home is lost', { states: [{ state: 'lost', at: timeAt(120) }] }, '23:19'],
    ['ignores a lifted fence', { states: [{ state: 'open', at: timeAt(120) }] }, '23:19'],
    ['ignores an observation from before the outage', { states: [{ state: 'impaired', at: timeAt(2) }] }, '23:19'],
    ['is when Muster stopped its tasks, if that came first', acting('set-capacity', HOME, 180), '23:17'],
    ['ignores tasks stopped in the standby', acting('set-capacity', STANDBY, 180), '23:19'],
    ['ignores a disabled worker', acting('disable-worker', HOME, 180), '23:19'],
  ])('the reported time of home’s recovery %s', (_, home, time) => {
    const operation = withHome(forced, { answeredAt: timeAt(300), ...home });
    expect(computeLargestLoss(operation, failover, 'answered', undefined).how).toContain(`(seen at ${time} UTC)`);
  });
});

test('without a database, the data loss is the largest loss of any data store', () => {
  const operation = { ...forced, plan: { ...forced.plan, database: { method: 'none' } } } as Operation;
  const data: StoreLoss[] = [{ kind: 's3-bucket', name: 'files', loss: 'up-to', rpo_s: 90, how: '' }];
  expect(computeLargestLoss(operation, undefined, 'silent', data)).toEqual({
    rpo_s: 90,
    how: 'the largest loss of any store',
    data,
  });
  expect(computeLargestLoss(operation, undefined, 'silent', undefined).rpo_s).toBeNull();
});

describe('the reported data loss of a lagging bucket', () => {
  const published = { [`${STANDBY} ReplicationLatency Maximum files-use1 files-usw2`]: [[at(10)]] };
  async function report(
    operation: Operation,
    { isHomeUp = false, answers = {} as Record<string, FakeAwsAnswer>, faults = [] as StoreCopyFaults[] } = {},
  ) {
    fakeAws({ ...storeAnswers(published), ...answers });
    fakeNetwork.resolve = () => ['203.0.113.1'];
    fakeNetwork.ask = () => (isHomeUp ? { status: 200 } : timeoutError());
    stubNetwork();
    return (await observeStoreLoss(operation, app, NOW_MS, faults))?.[0];
  }

  test('a bucket loses nothing in a planned move unless home is lost', async () => {
    expect(await report(plannedMove, { isHomeUp: true })).toMatchObject({ loss: 'none', rpo_s: 0 });
    expect(await report(plannedMove)).toMatchObject({ loss: 'up-to', rpo_s: 70 });
  });
  test.each([
    ['the plan’s 90 s if home last answered before the plan', -1, 90],
    ['the new figure if home answered at the time of the plan', 0, 70],
  ])('a forced move’s bucket loss is %s', async (_, seconds, rpo_s) => {
    expect((await report(withHome(forced, { answeredAt: timeAt(seconds) })))?.rpo_s).toBe(rpo_s);
  });
  test('uses the bucket’s current lag when the plan has no loss estimate', async () => {
    expect((await report(approvedOperation()))?.rpo_s).toBe(70);
  });
  test('a bucket’s loss is unknown when replications have failed since the plan', async () => {
    const faults: StoreCopyFaults[] = [
      { kind: 's3-bucket', name: FILES.home, faults: [{ kind: 'failed', says: 'two failed' }] },
    ];
    expect(await report(plannedMove, { isHomeUp: true, faults })).toMatchObject({ rpo_s: null, how: 'two failed' });
  });
  test('a bucket’s loss is not measured when CloudWatch takes over 5 seconds', async () => {
    const loss = await outwait(() => report(approvedOperation(), { answers: { GetMetricData: neverAnswer } }));
    expect(loss).toMatchObject({ loss: 'not-measured', how: expect.stringMatching(/ 5 s/) });
  });
});
