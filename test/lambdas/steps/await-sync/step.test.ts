import { describe, expect, test } from 'vitest';
import type { DatabaseObserved } from '../../../../core/aws/topology.ts';
import { known, type Observed, unknown } from '../../../../core/base/observed.ts';
import type { Note } from '../../../../core/events/notes.ts';
import { awaitSync, decideSync } from '../../../../lambdas/steps/await-sync/step.ts';
import { approvedOperation, eventAt, HOME, listMembers, timeAt } from '../../../core/fixture.ts';
import { buildFailbackPlanAndFacts, movedAtHome, shopHome } from '../../../core/way-home.ts';

/** Below 1,000 ms for 5 minutes, as muster.yaml has it where it says nothing else. */
const NOW = 4_000;
const noted = (note: Note, seconds: number) =>
  eventAt({ type: 'step-noted', by: 'step:await-sync', data: { step: 'await-sync', note } }, seconds);
const context = (notes: readonly ReturnType<typeof noted>[] = [], elapsed_s = 3_900) => ({
  app: shopHome(),
  operation: approvedOperation(notes, buildFailbackPlanAndFacts()),
  now_ms: Date.parse(timeAt(NOW)),
  elapsed_s,
});
const since = (seconds: number) => noted({ kind: 'in-sync', since: timeAt(seconds) }, seconds);
const home = (change: Partial<DatabaseObserved> = {}): Observed<DatabaseObserved> => known(movedAtHome(change));
const lag = (lag_ms: number, age_s = 10) => home({ lag: known({ lag_ms, age_s }) });
const standby = (change: object) => {
  const { standbyCluster } = movedAtHome();
  return standbyCluster.known ? home({ standbyCluster: known({ ...standbyCluster.value, ...change }) }) : home();
};
const copying = listMembers('standby').map((one) =>
  one.region === HOME ? { ...one, synchronization: 'pending-resync' as const } : one,
);

const NO_STORES = { stores: [], backfillEvidence: [], earliestWriteAt: timeAt(0) };

describe('decideSync', () => {
  test('the database counts as in sync after five minutes of low lag', () => {
    expect(decideSync(lag(999), context([since(NOW - 299)]))).toMatchObject({ do: 'wait' });
    expect(decideSync(lag(999), context([since(NOW - 300)]))).toMatchObject({ do: 'done', outcome: 'done' });
  });
  test('one low lag reading does not count as in sync', () => {
    expect(decideSync(lag(0), context())).toMatchObject({ do: 'wait' });
  });
  test.each([
    [['none'], 0, 'done'],
    [['none'], 1_000, 'wait'],
    [['some'], 0, 'wait'],
    [['unknown'], 0, 'wait'],
    [['all'], 0, 'wait'],
    [['none', 'all'], 0, 'wait'],
  ] as const)(
    'if the users who can write are %j, with a lag of %i ms, the step says %s',
    (shares, lag_ms, decision) => {
      const observations = shares.map((canWrite, nth) => {
        const data = { at: timeAt(NOW - 60 + nth), canWrite, regions: [], routedTo: [], writer: null };
        return eventAt({ type: 'users-observed', by: 'muster:reconciler', data }, NOW - 60 + nth);
      });
      expect(decideSync(lag(lag_ms), context(observations))).toMatchObject({ do: decision });
    },
  );
  test('the five-minute wait restarts when the lag rises again', () => {
    const fell = [since(100), noted({ kind: 'out-of-sync', says: '3 s behind' }, 200)];
    expect(decideSync(lag(0), context(fell))).toMatchObject({ do: 'wait' });
    expect(decideSync(lag(0), context([...fell, since(NOW - 301)]))).toMatchObject({ do: 'done' });
  });
  test.each([true, undefined] as const)('a detached home replaces an open question that offers Skip: %s', (canSkip) => {
    const data = {
      step: 'await-sync',
      why: 'a bucket',
      deadline: timeAt(9_000),
      nonce: '',
      ...(canSkip && { canSkip }),
    } as const;
    const paused = eventAt({ type: 'step-paused', by: 'step:await-sync', data }, 100);
    const detached = home({ members: listMembers('standby').filter(({ region }) => region !== HOME) });
    expect(decideSync(detached, context([paused]))).toEqual({
      do: 'pause',
      why: expect.stringContaining('Abort'),
      replacesPause: canSkip,
    });
  });
  test('does not wait for sync when home is already the writer', () => {
    const seen = home({ members: listMembers('home') });
    expect(decideSync(seen, context())).toMatchObject({ do: 'done', outcome: 'adopted' });
  });

  test.each<[string, Observed<DatabaseObserved>, RegExp]>([
    ['it is a second behind', lag(1_000), /1 s/],
    ['its lag is three minutes old', lag(0, 181), /3 min 1 s/],
    ['its lag was not measured', home({ lag: unknown('no data point') }), /no data point/],
    ['Aurora still copies', home({ members: copying }), /pending-resync/],
    ['it is being changed', standby({ status: 'modifying' }), /modifying/],
    ['it has no instance', standby({ instances: [] }), /no instance/],
    ['its cluster cannot be seen', home({ standbyCluster: unknown('AccessDenied') }), /AccessDenied/],
    ['nothing can be seen', unknown('TimeoutError'), /TimeoutError/],
  ])('the home database is out of sync when %s', (_, seen, why) => {
    const was = context([since(100)]);
    expect(decideSync(seen, was)).toMatchObject({ do: 'wait', why: expect.stringMatching(why) });
    const told = awaitSync.listEventsToRecord?.({ database: seen, storeSync: NO_STORES }, was as never) ?? [];
    expect(told).toMatchObject([{ data: { note: { kind: 'out-of-sync' } } }]);
    expect(
      awaitSync.listEventsToRecord?.(
        { database: seen, storeSync: NO_STORES },
        context([since(100), noted({ kind: 'out-of-sync', says: 'x' }, 200)]) as never,
      ),
    ).toEqual([]);
  });
  test('pauses when the home database has left the global cluster', () => {
    const left = home({ members: listMembers('standby').filter(({ region }) => region !== HOME) });
    const { standbyCluster } = movedAtHome();
    const kept = standbyCluster.known ? known({ ...standbyCluster.value, memberOf: 'another' }) : standbyCluster;
    const seen = left.known ? known({ ...left.value, standbyCluster: kept }) : left;
    expect(decideSync(seen, context())).toMatchObject({
      do: 'pause',
      why: expect.stringContaining('/dr failback shop'),
    });
  });
  test.each([
    [3_599, 60],
    [3_600, 120],
    [4 * 3_600, 300],
  ])('after %i s of waiting, checks the lag every %i s', (elapsed_s, every_s) => {
    expect(decideSync(lag(9_999), context([], elapsed_s))).toMatchObject({ every_s });
  });
});

test('Retry restarts the 10-minute wait for an unreadable data store', () => {
  const data = [{ kind: 'dynamodb-table', name: 'carts' } as const];
  const stores = { ...NO_STORES, stores: [unknown('AccessDenied')] };
  const decideAfter = (elapsed_s: number) =>
    awaitSync.decide({ database: lag(0), storeSync: stores }, {
      ...context([since(100)], elapsed_s),
      configuredApp: { ...shopHome(), data },
    } as never).do;
  expect([decideAfter(0), decideAfter(600), decideAfter(601)]).toEqual(['wait', 'wait', 'pause']);
});
