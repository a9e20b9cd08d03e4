import { afterEach, describe, expect, test, vi } from 'vitest';
import type { StoreObserved } from '../../../../core/aws/stores.ts';
import { known, unknown } from '../../../../core/base/observed.ts';
import type { StoreLoss } from '../../../../core/data/store.ts';
import type { Operation } from '../../../../core/operation/operation.ts';
import type { HomeVerdict } from '../../../../core/plan/placement/home.ts';
import type { Topology } from '../../../../core/plan/placement/topology.ts';
import { findConfirmedHomeSilentSince } from '../../../../core/steps/preflight/silence.ts';
import { assessStoreLoss, computeLargestLoss, observeStoreLoss } from '../../../../lambdas/steps/report/loss.ts';
import { wellCopied } from '../../../core/data/buckets.ts';
import { at } from '../../../core/data/tables.ts';
import {
  approvedOperation,
  buildPlanAndFacts,
  buildTerms,
  eventAt,
  getShop,
  HOME,
  STANDBY,
  timeAt,
} from '../../../core/fixture.ts';
import { fakeAws, listCallNames } from '../../aws.ts';
import { fakeNetwork, stubNetwork } from '../../web.ts';
import { stepDone } from '../fixture.ts';

afterEach(() => vi.restoreAllMocks());

const app = { ...getShop(), data: [{ kind: 's3-bucket', home: 'files-use1', standby: 'files-usw2' } as const] };
/** Its newest data point is a minute old. */
const bucket = (behind_s: number) =>
  known({
    kind: 's3-bucket',
    source: 'files-use1',
    destination: 'files-usw2',
    rules: known([
      {
        ID: 'all',
        Status: 'Enabled',
        DeleteMarkerReplication: { Status: 'Enabled' },
        Destination: { Bucket: 'arn:aws:s3:::files-usw2', Metrics: { Status: 'Enabled' } },
      },
    ]),
    usesKms: known(false),
    failedCopies: known({ count: 0, hasRecopyJob: false }),
    metrics: known([{ rule: 'all', latency_s: [at(behind_s)], pendingObjects: [at(0), at(0, 120)] }]),
  } as unknown as StoreObserved);
const plannedWith = (verdict: HomeVerdict, behind_s: number) =>
  buildPlanAndFacts(verdict, { app, topology: { stores: [bucket(behind_s)] } });
const move = (verdict: HomeVerdict, events: Parameters<typeof approvedOperation>[0] = []) =>
  approvedOperation(events, plannedWith(verdict, 10), buildTerms(app));
const answered = eventAt({ type: 'home-observed', by: 'x', data: { verdict: 'healthy', says: '' } }, 90);

/** Nothing answers at the end of the operation, at home or elsewhere. */
async function reportInSilence(operation: Operation) {
  const calls = fakeAws();
  fakeNetwork.resolve = () => ['203.0.113.1'];
  fakeNetwork.ask = () => new Error('ETIMEDOUT');
  stubNetwork();
  return { loss: (await observeStoreLoss(operation, app, Date.now()))?.[0], calls: listCallNames(calls) };
}
const judge = (operation: Operation, behind_s: number, isLeftLost: boolean, after_s = 300) =>
  assessStoreLoss(operation, app.data, [bucket(behind_s)], isLeftLost, Date.parse(timeAt(after_s)))[0]?.rpo_s;

describe('the loss of a bucket', () => {
  test('a bucket loses nothing in a planned move while home keeps replicating', () => {
    expect(judge(move('healthy'), 10, false)).toBe(0);
  });
  test('when home is lost mid-move, a bucket’s loss is its lag plus the metric’s age', () => {
    expect(judge(move('healthy'), 600, true)).toBe(660);
  });
  test('distrusts zero S3 lag when home last answered before the metrics begin', () => {
    expect(judge(move('healthy'), 0, true)).toBe(60);
    expect(judge(move('healthy'), 0, true, 3600)).toBeNull();
    expect(judge(move('lost', [answered]), 0, false, 3600)).toBeNull();
  });
  test('distrusts zero S3 lag when home was impaired at planning time', () => {
    const forced = move('lost');
    expect(judge({ ...forced, facts: { ...forced.facts, verdict: 'impaired' } }, 0, false)).toBeNull();
  });
  test('keeps the plan’s replication faults when the home bucket can no longer be read', () => {
    const copied = wellCopied('files-use1', 'files-usw2');
    const stores = [known({ ...copied, usesKms: known(true) })];
    const operation = approvedOperation(
      [],
      buildPlanAndFacts('healthy', { app, topology: { stores } }),
      buildTerms(app),
    );
    const unread = { ...copied, rules: unknown('silent'), usesKms: unknown('silent'), failedCopies: unknown('silent') };
    expect(assessStoreLoss(operation, app.data, [known(unread)], true, Date.parse(timeAt(300)))).toMatchObject([
      { loss: 'not-measured', faults: [{ kind: 'kms' }] },
    ]);
  });
  test.each<[string, HomeVerdict, number, Topology['since'], string]>([
    ['no lag, and no watch', 'lost', 0, undefined, 'not-measured'],
    ['no lag, and an outage that may be old', 'lost', 0, { homeLost: timeAt(-60) }, 'not-measured'],
    ['no lag, and a recent outage', 'lost', 0, { homeLost: timeAt(-60), wasHomeServingRecently: true }, 'up-to'],
    ['a lag from before the loss, and no watch', 'lost', 10, undefined, 'up-to'],
  ])('a plan classifies a bucket’s data loss given %s', (_, verdict, behind_s, since, loss) => {
    const { facts } = buildPlanAndFacts(verdict, { app, topology: { stores: [bucket(behind_s)], since } });
    expect(facts.data?.[0]?.loss).toBe(loss);
  });
  test('a forced move reports a bucket loss although home is reachable', () => {
    expect(judge(move('lost'), 10, false)).toBe(70);
  });
  test('a bucket’s loss is not measured when await-sync was skipped', () => {
    expect(judge(move('healthy', [stepDone('await-sync', 90, 'skipped')]), 10, false)).toBeNull();
    expect(judge(move('healthy', [stepDone('await-sync', 90, 'skipped')]), 600, true)).toBeNull();
    expect(judge(move('healthy', [stepDone('await-sync', 90)]), 10, false)).toBe(0);
  });
  test('the loss report checks home again after a planned promote but not a failback', async () => {
    const promote = move('healthy');
    expect((await reportInSilence(promote)).calls).toContain(`${HOME} DescribeServices`);
    const failback = { ...promote, plan: { ...promote.plan, from: STANDBY, to: HOME } };
    expect((await reportInSilence(failback)).calls).not.toContain(`${HOME} DescribeServices`);
  });
  test('reuses the plan’s bucket loss when home has been unreachable ever since', async () => {
    expect(await reportInSilence(move('lost'))).toMatchObject({ loss: { rpo_s: 70 }, calls: [] });
  });
  test.each([
    ['answered meanwhile', () => move('lost', [answered])],
    [
      'was not lost for the plan',
      () => ({ ...move('lost'), facts: { ...move('lost').facts, verdict: 'impaired' as const } }),
    ],
  ])('measures a bucket’s loss again if home %s', async (_, createOperation) => {
    expect((await reportInSilence(createOperation())).loss).toMatchObject({ loss: 'not-measured' });
  });
  test('uses the forced plan’s bucket loss when a planned move was later forced', async () => {
    const [first, { plan, facts }] = [move('healthy'), plannedWith('lost', 300)];
    const rounds = first.rounds.flatMap((round) => [round, { ...round, plan, facts }]);
    expect((await reportInSilence({ ...first, rounds, plan, facts })).loss?.rpo_s).toBe(360);
  });
  test('reports no store loss when muster.yaml names no data store', async () => {
    expect(await observeStoreLoss(approvedOperation(), getShop(), 0)).toBeUndefined();
  });
});

describe('the loss of the whole application', () => {
  const store = (loss: StoreLoss['loss'], rpo_s: number | null): StoreLoss => ({
    kind: 's3-bucket',
    name: 'files',
    loss,
    rpo_s,
    how: 'so it was',
  });
  const switched = { by: 'switchover', copiedUntil: null, why: '' } as const;
  test.each([
    ['is none only if every store has everything', [store('none', 0)], 0],
    ['is the largest of any store', [store('up-to', 20), store('up-to', 600), store('none', 0)], 600],
    ['is unknown if a store was not measured', [store('none', 0), store('not-measured', null)], null],
  ])('the total data loss %s', (_, data, rpo_s) => {
    expect(computeLargestLoss(move('healthy'), switched, 'not-asked', data)).toMatchObject({ rpo_s, data });
  });
  test('the total data loss is unknown when the database’s loss is unknown', () => {
    const data = [store('up-to', 20)];
    expect(computeLargestLoss(move('lost'), undefined, 'silent', data)).toMatchObject({ rpo_s: null, data });
  });
});

describe('a failover', () => {
  const failed = { by: 'failover', copiedUntil: timeAt(-57), why: '' } as const;
  const silent = stepDone('preflight', 70, 'done', { home: 'silent', silentSince: timeAt(3) });
  test('a failover loses the writes between the last replication and home’s outage', () => {
    expect(computeLargestLoss(move('lost', [silent]), failed, 'silent', undefined).rpo_s).toBe(60);
  });
  test.each([
    ['answers at the end', [silent], 'answered', failed],
    ['answered in between', [silent, answered], 'silent', failed],
    ['sent data after it fell silent', [silent], 'silent', { ...failed, copiedUntil: timeAt(30) }],
  ] as const)('a failover’s data loss is unbounded if home %s', (_, events, home, database) => {
    expect(computeLargestLoss(move('lost', events), database, home, undefined)).toMatchObject({
      rpo_s: null,
      isUnbounded: true,
    });
  });
  const before = 'up to 1 min before us-east-1 was lost, and what it';
  const woke = `${before} took after it woke (seen at ${timeAt(90).slice(11, 16)} UTC)`;
  test.each([
    ['woke', [silent, answered], failed, woke],
    ['was not seen to wake before the end', [silent], failed, `${before} may have taken since`],
    [
      'sent data',
      [silent],
      { ...failed, copiedUntil: timeAt(30) },
      'us-east-1 was alive, and was not seen to stop writing',
    ],
  ] as const)('explains the unbounded data loss when an unreachable home %s', (_, events, database, words) => {
    expect(computeLargestLoss(move('lost', events), database, 'answered', undefined).how).toBe(`not bounded: ${words}`);
  });
  test('counts a recovered home’s writes as lost until it was fenced', () => {
    const fenced = eventAt({ type: 'fence-observed', by: 'x', data: { fence: 'fenced', detail: '' } }, 600);
    const lost = move('lost', [silent, answered, fenced]);
    const operation = { ...lost, facts: { ...lost.facts, writesAcross: null } };
    expect(computeLargestLoss(operation, failed, 'answered', undefined)).toMatchObject({
      rpo_s: 657,
      breakdownText: woke,
    });
    const store = { kind: 's3-bucket', name: 'files', loss: 'up-to', rpo_s: 900, how: '' } as const;
    expect(computeLargestLoss(operation, failed, 'answered', [store]).breakdownText).toBeUndefined();
  });
  test('the report says when home was stopped if it later became unreachable', () => {
    const seen = (fence: 'fenced' | 'draining' | 'unreachable', seconds: number) =>
      eventAt({ type: 'fence-observed', by: 'x', data: { fence, detail: '' } }, seconds);
    const report = (...events: ReturnType<typeof seen>[]) =>
      computeLargestLoss(move('lost', events), failed, 'not-asked', undefined);
    expect(report(seen('fenced', 200), seen('unreachable', 400))).toMatchObject({
      rpo_s: null,
      how: expect.stringContaining(`was stopped at ${timeAt(200).slice(11, 16)} UTC, and then fell silent`),
    });
    expect(report(seen('fenced', 200), seen('draining', 300), seen('unreachable', 400)).how).toContain('was alive');
  });
  test('reports the database’s loss separately when another data store lost more', () => {
    const report = (rpo_s: number | null) =>
      computeLargestLoss(move('lost', [silent]), failed, 'silent', [
        { kind: 's3-bucket', name: 'files', loss: rpo_s === null ? 'not-measured' : 'up-to', rpo_s, how: '' },
      ]);
    expect(report(900)).toMatchObject({ rpo_s: 900, databaseRpo_s: 60 });
    expect(report(null).databaseRpo_s).toBeUndefined();
    expect(report(20).databaseRpo_s).toBeUndefined();
  });
  test('a failover that replaced a switchover dates home’s outage from its own plan', () => {
    const { plan, facts } = plannedWith('lost', 10);
    const begun = move('healthy', [stepDone('preflight', 70, 'done', { home: 'not-asked', silentSince: null })]);
    const lostRegion = { region: HOME, since: timeAt(190) };
    expect(findConfirmedHomeSilentSince({ ...begun, lostRegion })).toBeUndefined();
    expect(
      findConfirmedHomeSilentSince({ ...begun, lostRegion, plan, facts: { ...facts, observedAt: timeAt(200) } }),
    ).toBe(timeAt(203));
  });
});

test('a planned move reports no zero loss after users have reached the old database', () => {
  const seen = { canWrite: 'all', regions: [HOME], routedTo: [HOME], writer: STANDBY } as const;
  const users = [
    { ...seen, at: timeAt(120), isLossGrowing: true },
    { ...seen, at: timeAt(300) },
  ] as const;
  const promotion = { by: 'switchover', copiedUntil: null } as Parameters<typeof computeLargestLoss>[1];
  expect(computeLargestLoss({ ...move('healthy'), users }, promotion, 'answered', undefined)).toMatchObject({
    rpo_s: null,
    how: expect.stringContaining('the writes to us-east-1 from 23:16 to 23:19 UTC (about 3 min)'),
  });
});
