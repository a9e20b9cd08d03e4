import { expect, test } from 'vitest';
import { findFenceHolder } from '../../../../core/operation/intent.ts';
import { findDueRollback } from '../../../../core/reconciler/due.ts';
import { loadOperationsBackTo, readOperationIndex } from '../../../../lambdas/ledger/recent-operations.ts';
import { updateOperationIndex } from '../../../../lambdas/reconciler/operation-index/update.ts';
import { abortsOf, getShop, listRequestEvents, timeAt } from '../../../core/fixture.ts';
import { createMemoryLedger } from '../../memory-ledger.ts';
import {
  approvedAt,
  FORCED_PROMOTE,
  fenceLiftedAt,
  homeStopped,
  noReturnAt,
  operationEnded,
  prewarmed,
  timeAt_ms,
  undone,
} from '../operations.ts';
import type { TimedEvent } from '../set-up-reconciler.ts';

const DECLINED = [prewarmed(10), operationEnded('declined', 20), undone([], 21)];
const STILL_WARM = [prewarmed(10), operationEnded('expired', 20)];
const FENCING = [...approvedAt(60), noReturnAt(80), operationEnded('failed', 400)];
const WEEK_S = 7 * 24 * 3_600;

function createHistory() {
  let [reads, started] = [0, 0];
  const ledger = createMemoryLedger({
    now: () => timeAt(0),
    at: () => {
      reads += 1;
    },
  });
  const load = async (
    ...rest: Parameters<typeof loadOperationsBackTo> extends [unknown, unknown, ...infer Rest] ? Rest : never
  ) => (await loadOperationsBackTo(ledger, 'shop', ...rest)).operations;
  return {
    ledger,
    load,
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
    async index(now_s = WEEK_S, hasTime = (): boolean => true): Promise<readonly string[]> {
      const history = { name: 'shop', app: getShop(), operations: await load(), lockedAt: undefined };
      await updateOperationIndex(history, { ledger, now_ms: timeAt_ms(now_s), openLedger: () => ledger, hasTime });
      return (await readOperationIndex(ledger, 'shop')).entries.map(({ id }) => id);
    },
    async countReads(): Promise<number> {
      reads = 0;
      await load();
      return reads;
    },
  };
}

test.each([
  ['declined requests', DECLINED],
  ['expired requests whose capacity stayed', STILL_WARM],
  ['aborted moves', [...approvedAt(60), homeStopped(70), operationEnded('aborted', 80), undone([], 81)]],
])('with the operation index, loading 60 %s takes no more reads than loading 10', async (_, events) => {
  const { add, index, countReads } = createHistory();
  add(events, 10);
  await index();
  const reads = await countReads();
  add(events, 50);
  await index();
  expect(await countReads()).toBe(reads);
});

test.each([1, 5, 10])(
  'loading %i recent operations finds an active fence at any stage of indexing',
  async (initialCount) => {
    const { add, index, load, ledger } = createHistory();
    const findFence = async () => findFenceHolder(await load(undefined, { initialCount }))?.id;
    add(DECLINED, 8);
    await index();
    const id = add(FENCING);
    for (let count = 0; count < 14; count += 1) {
      add(DECLINED);
      expect(await findFence()).toBe(id);
      if (count % 4 === 0) await index();
      expect(await findFence()).toBe(id);
    }
    ledger.put(ledger.op(id), fenceLiftedAt(500).event);
    expect(await findFence()).toBeUndefined();
  },
);

test('a rollback stays in the index until it is done', async () => {
  const { add, index, load, ledger } = createHistory();
  const [older, newer] = [add(STILL_WARM), add(STILL_WARM)];
  add(DECLINED, 8);
  await index(7_200);
  ledger.put(ledger.op(newer), undone([], 7_200).event);
  expect(await index(7_260)).not.toContain(newer);
  expect(findDueRollback(await load(), getShop(), timeAt_ms(7_260))?.id).toBe(older);
});

test.each([
  ['has not ended', []],
  ['has left home stopped', [homeStopped(70), operationEnded('aborted', 80)]],
  ['has lifted a fence', [fenceLiftedAt(70), operationEnded('aborted', 80)]],
  ['may have moved the writer', FENCING],
])('the index keeps an older operation that %s', async (_, events) => {
  const { add, index } = createHistory();
  const id = add(events);
  add(events, 8);
  expect(await index()).toContain(id);
});

test('loading an indexed move written by a newer Muster version throws', async () => {
  const { add, index, ledger, load } = createHistory();
  const id = add(FENCING);
  const records = ledger.streams.get(ledger.op(id)) ?? [];
  add(DECLINED, 8);
  const history = { name: 'shop', app: getShop(), operations: await load(), lockedAt: undefined };
  ledger.streams.set(
    ledger.op(id),
    records.map((record) => ({ ...record, event: { ...record.event, v: 99 } })),
  );
  await updateOperationIndex(history, {
    ledger,
    now_ms: timeAt_ms(WEEK_S),
    openLedger: () => ledger,
    hasTime: () => true,
  });
  await expect(load()).rejects.toThrow('deploy the newer Muster again');
  add(FENCING);
  expect(await index()).toContain(id);
});

test('indexing that runs out of time continues in the next run', async () => {
  const { add, index, load, ledger } = createHistory();
  add(DECLINED, 20);
  const id = add(FENCING);
  add(STILL_WARM, 8);
  const answers = [true, true];
  expect(await index(60, () => answers.pop() ?? false)).toEqual(['promote-shop-16']);
  expect(findFenceHolder(await load())?.id).toBe(id);
  expect(await index(60)).toContain(id);
  const countEvents = (): number => [...ledger.streams.values()].flat().length;
  const count = countEvents();
  await index(120);
  expect(countEvents()).toBe(count);
});

test('moves beyond the index’s limit of 100 are still loaded exactly once', async () => {
  const { add, index, load } = createHistory();
  add(FENCING, 110);
  expect(await index()).toHaveLength(100);
  expect((await load(() => false)).map(({ id }) => id)).toEqual(
    Array.from({ length: 110 }, (_, age) => `promote-shop-${110 - age}`),
  );
});

test('loading with the scope `requests` includes every declined request', async () => {
  const { add, index, load } = createHistory();
  add(DECLINED, 12);
  await index();
  expect(await load(() => false, { scope: 'requests' })).toHaveLength(12);
});
