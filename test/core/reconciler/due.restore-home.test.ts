import { expect, test } from 'vitest';
import { findFenceHolder } from '../../../core/operation/intent.ts';
import { planHomeRestore } from '../../../core/operation/undo.ts';
import { findDueHomeRestore } from '../../../core/reconciler/due.ts';
import { loadOperationsBackTo, loadRecentOperations } from '../../../lambdas/ledger/recent-operations.ts';
import { createMemoryLedger } from '../../lambdas/memory-ledger.ts';
import {
  APPROVING_VOTES,
  approvedAt,
  buildOperation,
  FORCED_PROMOTE,
  fenceLiftedAt,
  homeStopped,
  noReturnAt,
  operationEnded,
  timeAt_ms,
} from '../../lambdas/reconciler/operations.ts';
import { stepActing } from '../../lambdas/steps/fixture.ts';
import { capacityAct, FAILOVER, PUT_FLAG, parseResource } from '../acts.ts';
import { eventAt, getShop, listRequestEvents, timeAt } from '../fixture.ts';

const NOTHING_RUNS = { min: 0, desired: 0, max: 24 };
/** It found home's `web` stopped already, by the operation that it adopted. */
const foundStopped = (seconds: number) =>
  eventAt(
    {
      type: 'fence-acting',
      by: 'muster:reconciler',
      data: {
        act: capacityAct('ecs web', 'us-east-1', [0, 0, 24]),
        change: { resource: parseResource('ecs web'), region: 'us-east-1', before: NOTHING_RUNS, after: NOTHING_RUNS },
      },
    },
    seconds,
  );
const moved = (...more: ReturnType<typeof eventAt>[]) =>
  buildOperation([...approvedAt(60), noReturnAt(80), operationEnded('failed', 400), ...more], APPROVING_VOTES);

test('restores home to its capacity before the first of several consecutive moves', () => {
  const [first, second, last] = [
    moved(homeStopped(70)),
    moved(foundStopped(500)),
    moved(foundStopped(600), fenceLiftedAt(700)),
  ];
  const before = (operations: Parameters<typeof planHomeRestore>[0]) =>
    planHomeRestore(operations, getShop()).map(({ change }) => change.before);
  expect(before([last, second, first])).toEqual([{ min: 4, desired: 6, max: 24 }]);
  // What is older than a home that was as it should be is of no account.
  expect(before([last, second, moved(foundStopped(90), fenceLiftedAt(100)), first])).toEqual([NOTHING_RUNS]);
});

test('restoring home reverts an early traffic switch unless switch-traffic has started', () => {
  const flag = {
    resource: { kind: 'flag', name: 'f' },
    region: 'us-west-2',
    before: 'absent',
    after: 'present',
  } as const;
  const listKinds = (...more: ReturnType<typeof eventAt>[]) =>
    planHomeRestore(
      [moved(stepActing('early-traffic', PUT_FLAG, 75, flag), ...more, fenceLiftedAt(700))],
      getShop(),
    ).map(({ kind }) => kind);
  const switched = eventAt(
    { type: 'step-started', by: 'x', data: { step: 'switch-traffic', region: 'us-west-2' } },
    90,
  );
  expect([listKinds(), listKinds(switched)]).toEqual([['traffic'], []]);
});

test('finds the promote that owns the fence despite 21 newer declined requests', async () => {
  let now = timeAt(0);
  const ledger = createMemoryLedger({ now: () => now });
  const put = (id: string, events: readonly ReturnType<typeof eventAt>[]): void => {
    ledger.put(ledger.app('shop'), { type: 'operation-started', by: 'ana', data: { operation: id, by: 'ana' } });
    for (const { event, at } of [...listRequestEvents(FORCED_PROMOTE.plan, FORCED_PROMOTE.facts), ...events]) {
      now = at;
      ledger.put(ledger.op(id), event);
    }
  };
  const owner = 'promote-shop-20261120-2314-0000';
  put(owner, [...approvedAt(60), operationEnded('succeeded', 400)]);
  ledger.put(ledger.abort(owner), {
    type: 'no-return',
    by: 'step:promote-database',
    data: { step: 'promote-database', act: FAILOVER, how: 'called' },
  });
  for (let nth = 1; nth <= 21; nth += 1)
    put(`promote-shop-20261121-00${nth + 10}-0000`, [operationEnded('declined', 400)]);
  expect(findFenceHolder((await loadRecentOperations(ledger, 'shop')).operations)).toBeUndefined();
  expect(findFenceHolder((await loadOperationsBackTo(ledger, 'shop')).operations)?.id).toBe(owner);
});

test('finds the last move without loading 1,200 newer drills', async () => {
  const ledger = createMemoryLedger({ now: () => timeAt(0) });
  const start = (id: string) =>
    ledger.put(ledger.app('shop'), { type: 'operation-started', by: 'ana', data: { operation: id, by: 'ana' } });
  const moved = 'promote-shop-20261120-2314-0000';
  start(moved);
  for (const { event } of [
    ...listRequestEvents(FORCED_PROMOTE.plan, FORCED_PROMOTE.facts),
    ...approvedAt(60),
    operationEnded('succeeded', 400),
  ])
    ledger.put(ledger.op(moved), event);
  for (let nth = 1; nth <= 1_200; nth += 1) start(`drill-shop-20261121-0010-${nth}`);
  const read: string[] = [];
  const counted = {
    ...ledger,
    readAll: (all: Parameters<typeof ledger.readAll>[0]) => {
      read.push(...all);
      return ledger.readAll(all);
    },
  };
  const { operations: recent } = await loadOperationsBackTo(counted, 'shop');
  expect(recent.map(({ id }) => id)).toEqual([moved]);
  expect(read).toHaveLength(3 * (5 + 1));
});

test('restoring home stays due for a day after its fence is lifted', () => {
  const opened = moved(homeStopped(70), fenceLiftedAt(500));
  expect(findDueHomeRestore([opened], timeAt_ms(560))).toBe(opened);
  expect(findDueHomeRestore([opened], timeAt_ms(501 + 24 * 3_600))).toBeUndefined();
  expect(findDueHomeRestore([moved(homeStopped(70), fenceLiftedAt(500, false))], timeAt_ms(560))).toBeUndefined();
  const declined = buildOperation([operationEnded('declined', 520)]);
  expect(findDueHomeRestore([declined, opened], timeAt_ms(560))).toBe(opened);
  expect(findDueHomeRestore([buildOperation(), opened], timeAt_ms(560))).toBe(opened);
  const newer = [moved(), buildOperation([...approvedAt(60), operationEnded('succeeded', 400)], APPROVING_VOTES)];
  for (const one of newer) expect(findDueHomeRestore([one, opened], timeAt_ms(560))).toBeUndefined();
});
