import { afterEach, expect, test, vi } from 'vitest';
import type { NewEvent } from '../../../core/events/events.ts';
import { loadRecentOperations } from '../../../lambdas/ledger/recent-operations.ts';
import { preserveRescueSnapshot } from '../../../lambdas/reconciler/rescue-snapshot.ts';
import { eventAt, HOME, STANDBY } from '../../core/fixture.ts';
import { clientError, fakeAws, listInputs, timeoutError } from '../aws.ts';
import { stepDone } from '../steps/fixture.ts';
import {
  APPROVING_VOTES,
  approvedAt,
  FORCED_PROMOTE,
  fenceLiftedAt,
  noReturnAt,
  operationEnded,
  timeAt_ms,
} from './operations.ts';
import { setUpReconciler, type TimedEvent } from './set-up-reconciler.ts';

/** The snapshot that Aurora takes of what only the old writer had: it comes late, or never. */
afterEach(() => vi.restoreAllMocks());

const DAY_S = 24 * 3_600;
const RESCUE = 'rds:unplanned-global-failover-shop-use1-2026-11-21-02-10';
const COPY = 'muster-rescue-shop-use1-2026-11-21-02-10';

const movedBy = (by: string, outcome: Parameters<typeof stepDone>[2] = 'done'): readonly TimedEvent[] => [
  ...approvedAt(60),
  noReturnAt(80),
  stepDone('promote-database', 300, outcome, { by, copiedUntil: null, why: 'not measured' }),
  operationEnded('succeeded', 400),
];
const seenAt = (fence: 'fenced' | 'unreachable', seconds: number): TimedEvent =>
  eventAt(
    { type: 'fence-observed', by: 'muster:reconciler', data: { fence, detail: fence } } satisfies NewEvent,
    seconds,
  );

/** The next minute in which it looks, that many seconds after the draft or later. */
function lookingAt(seconds: number): number {
  const every_ms = 600_000;
  return Math.ceil(timeAt_ms(seconds) / every_ms) * every_ms;
}

const snapshot = (id: string, Status = 'available'): object => ({
  DBClusterSnapshotIdentifier: id,
  DBClusterIdentifier: 'shop-use1',
  Status,
});

/** Several checks, each with the snapshots that RDS shows then. Returns the copy calls and the events. */
async function looks(
  events: readonly TimedEvent[],
  ...each: readonly (readonly [seconds: number, shown: readonly object[]])[]
) {
  const { world, watch, listNewEvents } = await setUpReconciler(events, 500);
  const copies: unknown[] = [];
  for (const [seconds, DBClusterSnapshots] of each) {
    const calls = fakeAws({ DescribeDBClusterSnapshots: { DBClusterSnapshots }, CopyDBClusterSnapshot: {} });
    const now = { ...watch, ...(await loadRecentOperations(world.ledger, 'shop')) };
    await preserveRescueSnapshot(now, { ...world, now_ms: lookingAt(seconds) });
    copies.push(...listInputs(calls, 'CopyDBClusterSnapshot').map((one) => one['TargetDBClusterSnapshotIdentifier']));
    vi.restoreAllMocks();
  }
  return { copies, states: listNewEvents().map(({ data }) => (data as { state?: string }).state) };
}

test('copies Aurora’s failover snapshot when it appears days later', async () => {
  const seen = await looks(
    movedBy('failover'),
    [1_000, []],
    [3 * DAY_S, [snapshot(RESCUE, 'creating')]],
    [3 * DAY_S + 1_000, [snapshot(RESCUE)]],
    [3 * DAY_S + 2_000, [snapshot(RESCUE), snapshot(COPY, 'creating')]],
    [3 * DAY_S + 4_000, [snapshot(RESCUE), snapshot(COPY)]],
    [3 * DAY_S + 5_000, [snapshot(RESCUE), snapshot(COPY)]],
  );
  expect(seen).toEqual({ copies: [COPY], states: ['copying', 'kept'] });
});

test('a missing rescue snapshot is reported once, after home has answered for the configured time', async () => {
  const home = [seenAt('unreachable', 450), seenAt('fenced', 5 * DAY_S)];
  const seen = await looks(
    [...movedBy('failover'), ...home],
    [8 * DAY_S, []],
    [12 * DAY_S + 1_000, []],
    [13 * DAY_S, []],
  );
  expect(seen).toEqual({ copies: [], states: ['never-came'] });
});

test('does not report a missing rescue snapshot while home is unreachable', async () => {
  const events = [...movedBy('failover'), seenAt('unreachable', 450)];
  expect(await looks(events, [20 * DAY_S, []])).toEqual({ copies: [], states: [] });
  const { world, watch, listNewEventTypes } = await setUpReconciler(movedBy('failover'), 500);
  fakeAws({ DescribeDBClusterSnapshots: timeoutError() });
  await preserveRescueSnapshot(watch, { ...world, now_ms: lookingAt(20 * DAY_S) });
  expect(listNewEventTypes()).toEqual([]);
});

test('the reconciler copies no rescue snapshot while the move still runs', async () => {
  const running = movedBy('failover').slice(0, -1);
  expect(await looks(running, [1_000, [snapshot(RESCUE)]])).toEqual({ copies: [], states: [] });
});

test.each(['detach', 'switchover'])('after a %s there is no rescue snapshot, and RDS is not called', async (by) => {
  const { world, watch } = await setUpReconciler(movedBy(by), 500);
  const calls = fakeAws({});
  await preserveRescueSnapshot(watch, { ...world, now_ms: lookingAt(1_000) });
  expect(calls).toEqual([]);
});

test('does not look in another region for the snapshot of a former home', async () => {
  const { world, watch } = await setUpReconciler(movedBy('failover'), 500);
  const calls = fakeAws({ DescribeDBClusterSnapshots: {} });
  const app = { ...watch.app, home: 'eu-west-1' };
  await preserveRescueSnapshot({ ...watch, app }, { ...world, now_ms: lookingAt(1_000) });
  expect(calls).toEqual([]);
});

test('reports a failed copy of the rescue snapshot', async () => {
  const seen = await looks(movedBy('failover'), [1_000, [snapshot(RESCUE)]], [2_000, [snapshot(COPY, 'failed')]]);
  expect(seen.states).toEqual(['copying', 'failed']);
});

test('retries a refused snapshot copy and reports the refusal once', async () => {
  const { world, watch, listNewEvents } = await setUpReconciler(movedBy('failover'), 500);
  const at = async (seconds: number, answer: object) => {
    const calls = fakeAws({
      DescribeDBClusterSnapshots: { DBClusterSnapshots: [snapshot(RESCUE)] },
      CopyDBClusterSnapshot: answer,
    });
    const now = { ...watch, ...(await loadRecentOperations(world.ledger, 'shop')) };
    await preserveRescueSnapshot(now, { ...world, now_ms: lookingAt(seconds) });
    vi.restoreAllMocks();
    return listInputs(calls, 'CopyDBClusterSnapshot').length;
  };
  expect(await at(1_000, timeoutError())).toBe(1);
  // A parallel run, or a person, made the copy a moment ago: the next look shows it.
  expect(await at(1_000, clientError('DBClusterSnapshotAlreadyExistsFault'))).toBe(1);
  expect(listNewEvents()).toEqual([]);
  expect(await at(2_000, clientError('SnapshotQuotaExceeded'))).toBe(1);
  expect(await at(3_000, clientError('SnapshotQuotaExceeded'))).toBe(1);
  expect(listNewEvents()).toMatchObject([
    {
      type: 'rescue-observed',
      data: {
        state: 'refused',
        says: expect.stringMatching(/SnapshotQuotaExceeded.*aws rds copy-db-cluster-snapshot/),
      },
    },
  ]);
  expect(await at(4_000, {})).toBe(1);
  expect(listNewEvents().at(-1)).toMatchObject({ data: { state: 'copying' } });
});

test('does not recreate a snapshot copy that an operator deleted', async () => {
  const both = [snapshot(RESCUE), snapshot(COPY)];
  const seen = await looks(
    movedBy('failover'),
    [600, both],
    [1_200, both],
    [1_800, [snapshot(RESCUE)]],
    [2_400, [snapshot(RESCUE)]],
  );
  expect(seen).toEqual({ copies: [], states: ['kept', 'deleted'] });
});

test('ignores the snapshot copy from an earlier failover', async () => {
  const earlier = {
    ...snapshot('muster-rescue-shop-use1-2026-10-01'),
    SnapshotCreateTime: new Date(timeAt_ms(-DAY_S)),
  };
  const own = { ...snapshot(RESCUE), SnapshotCreateTime: new Date(timeAt_ms(1_500)) };
  const seen = await looks(movedBy('failover'), [1_000, [earlier]], [2_000, [earlier, own]]);
  expect(seen).toEqual({ copies: [COPY], states: ['copying'] });
});

test.each([
  ['adopted', [COPY, COPY], ['copying']],
  ['not-needed', [], []],
] as const)('a failover with the outcome `%s` leads to the snapshot copy calls %j', async (outcome, copies, states) => {
  const shown = [snapshot(RESCUE)];
  expect(await looks(movedBy('failover', outcome), [1_000, shown], [2_000, shown])).toEqual({ copies, states });
});

test.each([
  [HOME, STANDBY, 'shop-use1'],
  [STANDBY, HOME, 'shop-usw2'],
])(
  'after a failover from %s, lists that region’s snapshots every ten minutes',
  async (from, to, DBClusterIdentifier) => {
    const { world, watch } = await setUpReconciler(movedBy('failover'), 500, APPROVING_VOTES, {
      ...FORCED_PROMOTE,
      plan: { ...FORCED_PROMOTE.plan, from, to },
    });
    const calls = fakeAws({ DescribeDBClusterSnapshots: {} });
    for (let minute = 0; minute < 20; minute += 1)
      await preserveRescueSnapshot(watch, { ...world, now_ms: timeAt_ms(1_000 + 60 * minute) });
    const call = { region: from, input: { DBClusterIdentifier } };
    expect(calls).toMatchObject([call, call]);
  },
);

test('the search for a rescue snapshot is timed from when a fenced home recovers', async () => {
  const silent = [...movedBy('failover'), seenAt('unreachable', 450)];
  expect((await looks([...silent, seenAt('fenced', 5 * DAY_S)], [12 * DAY_S - 1_000, []])).states).toEqual([]);
  expect((await looks([...silent, fenceLiftedAt(460)], [8 * DAY_S, []])).states).toEqual(['never-came']);
});

test.each([
  ['has taken no snapshot', []],
  [`left the snapshot ${RESCUE} failed`, [snapshot(RESCUE, 'failed')]],
])('when no usable rescue snapshot appears, reports that Aurora %s', async (words, DBClusterSnapshots) => {
  const { world, watch, listNewEvents } = await setUpReconciler(movedBy('failover'), 500);
  fakeAws({ DescribeDBClusterSnapshots: { DBClusterSnapshots } });
  await preserveRescueSnapshot(watch, { ...world, now_ms: lookingAt(8 * DAY_S) });
  expect(listNewEvents()).toMatchObject([{ data: { state: 'never-came', says: expect.stringContaining(words) } }]);
});
