import { expect, test } from 'vitest';
import type { EventData } from '../../../core/events/events.ts';
import { listFollowUps } from '../../../core/flows/follow-ups.ts';
import { listLiveSeqs } from '../../../core/ledger/live-events.ts';
import { loadTaskRecords } from '../../../lambdas/flows/task-records.ts';
import { loadOperationsBackTo } from '../../../lambdas/ledger/recent-operations.ts';
import { updateOperationIndex } from '../../../lambdas/reconciler/operation-index/update.ts';
import { abortsOf, eventAt, getShop, listRequestEvents, timeAt } from '../../core/fixture.ts';
import { createMemoryLedger } from '../memory-ledger.ts';
import { approvedAt, FORCED_PROMOTE, noReturnAt, operationEnded, timeAt_ms } from '../reconciler/operations.ts';
import type { TimedEvent } from '../reconciler/set-up-reconciler.ts';
import { stepDone } from '../steps/fixture.ts';

const DAY_S = 86_400;
const moveBy = (by: 'failover' | 'switchover') => [
  ...approvedAt(60),
  noReturnAt(80),
  stepDone('promote-database', 300, 'done', { by, copiedUntil: null, why: '' }),
  operationEnded('succeeded', 400),
];
const rescue = (state: EventData['rescue-observed']['state']) =>
  eventAt({ type: 'rescue-observed', by: 'muster', data: { state, snapshot: 'muster-rescue-1', says: '' } }, 900);
const LOSSY = [...moveBy('failover'), rescue('kept')];
const LOSSLESS = moveBy('switchover');
const DECLINED = [operationEnded('declined', 20)];

function createHistory() {
  let started = 0;
  const ledger = createMemoryLedger({ now: () => timeAt(400) });
  return {
    ledger,
    /** Returns the id of the last one. */
    add(events: readonly TimedEvent[], count = 1): string {
      for (const last = started + count; started < last; ) {
        started += 1;
        const operation = `promote-shop-${started}`;
        ledger.put(ledger.app('shop'), { type: 'operation-started', by: 'ana', data: { operation, by: 'ana' } });
        for (const { event } of [...listRequestEvents(FORCED_PROMOTE.plan, FORCED_PROMOTE.facts), ...events])
          ledger.put(ledger.op(operation), event);
        for (const { event } of abortsOf(events, [])) ledger.put(ledger.abort(operation), event);
      }
      return `promote-shop-${started}`;
    },
    dismiss(kind: 'backup' | 'snapshot', operation: string): void {
      const earlier = ledger.streams.get(ledger.lock('shop')) ?? [];
      const data = { kind, operation, command: '' };
      const record = ledger.put(ledger.lock('shop'), { type: 'follow-up-dismissed', by: 'ana', data });
      const liveSeqs = listLiveSeqs(earlier.map(({ event }) => event));
      ledger.streams.set(ledger.lock('shop'), [...earlier, { ...record, event: { ...record.event, liveSeqs } }]);
    },
    async index(now_s = 1_000): Promise<void> {
      const history = { name: 'shop', app: getShop(), ...(await loadOperationsBackTo(ledger, 'shop')) };
      const now_ms = timeAt_ms(now_s);
      await updateOperationIndex(history, { ledger, now_ms, openLedger: () => ledger, hasTime: () => true });
    },
    /** Returns the tasks about lost rows, which must be the same for the counts of a list, a Home tab and a card. */
    async listTasks(now_s = 1_000): Promise<readonly string[]> {
      const [first = [], ...others] = await Promise.all(
        [1, 5, 10].map(async (count) => {
          const { recentOperations, earlierMoves, lockEvents } = await loadTaskRecords(ledger, 'shop', count);
          return listFollowUps([...recentOperations, ...earlierMoves], lockEvents, getShop(), timeAt(now_s))
            .filter(({ kind }) => kind === 'backup' || kind === 'snapshot')
            .map(({ kind, operation }) => `${kind} ${operation}`);
        }),
      );
      expect(others).toEqual([first, first]);
      return first;
    },
    countEarlierMoves: async () => (await loadTaskRecords(ledger, 'shop', 1)).earlierMoves.length,
  };
}

test.each([
  ['up to date', 1],
  ['late', 7],
  ['missing', Number.POSITIVE_INFINITY],
])('with an index that is %s, the lost rows stay listed however many operations follow', async (_, interval) => {
  const { add, index, listTasks } = createHistory();
  const id = add(LOSSY);
  for (let count = 1; count <= 20; count += 1) {
    add(count % 3 === 1 ? LOSSLESS : DECLINED);
    if (count % interval === 0) await index();
    expect(await listTasks()).toEqual([`backup ${id}`, `snapshot ${id}`]);
  }
});

test('the lost rows stay listed behind more moves than the index has entries', async () => {
  const { add, index, listTasks, countEarlierMoves } = createHistory();
  const id = add(LOSSY);
  add(LOSSLESS, 110);
  await index();
  expect(await listTasks()).toEqual([`backup ${id}`, `snapshot ${id}`]);
  expect(await countEarlierMoves()).toBe(1);
});

test.each([1, 12])(
  '%i moves later, a task ends with its deadline or its dismissal, and then costs no read',
  async (count) => {
    const { add, index, dismiss, listTasks, countEarlierMoves } = createHistory();
    const id = add(LOSSY);
    add(LOSSLESS, count);
    await index();
    expect(await listTasks(9 * DAY_S)).toEqual([`snapshot ${id}`]);

    await index(9 * DAY_S);
    expect(await listTasks(900 * DAY_S)).toEqual([`snapshot ${id}`]);
    dismiss('snapshot', id);
    expect(await listTasks(9 * DAY_S)).toEqual([]);
    expect(await countEarlierMoves()).toBe(0);
  },
);

test('a snapshot that Muster could not copy leaves the list once it has expired, and the application has moved', async () => {
  const { add, index, listTasks } = createHistory();
  const id = add([...moveBy('failover'), rescue('refused')]);
  expect(await listTasks(43 * DAY_S)).toContain(`snapshot ${id}`);
  add(LOSSLESS);
  await index();
  expect(await listTasks(41 * DAY_S)).toEqual([`snapshot ${id}`]);
  expect(await listTasks(43 * DAY_S)).toEqual([]);
});

test('a copy that Muster makes after the next move keeps the snapshot listed', async () => {
  const { add, index, ledger, listTasks } = createHistory();
  const id = add(moveBy('failover'));
  add(LOSSLESS);
  await index();
  ledger.put(ledger.op(id), rescue('kept').event);
  await index(90 * DAY_S);
  expect(await listTasks(90 * DAY_S)).toEqual([`snapshot ${id}`]);
});

test('a dismissed task does not return after many later dismissals', async () => {
  const { add, index, dismiss, listTasks } = createHistory();
  for (let count = 0; count < 15; count += 1) {
    const id = add(LOSSY);
    dismiss('snapshot', id);
    dismiss('backup', id);
  }
  await index();
  expect(await listTasks()).toEqual([]);
});
