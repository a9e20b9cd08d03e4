import { describe, expect, test } from 'vitest';
import type { Operation } from '../../../core/operation/operation.ts';
import type { GuardedChange } from '../../../core/steps/guard.ts';
import { createGuard } from '../../../lambdas/steps/guard.ts';
import { buildTestConfig, HOME, listRequestEvents, OPERATION_ID, STANDBY, timeAt } from '../../core/fixture.ts';
import { AT_HOME, buildWorkloadPlacement, withWorkers } from '../../core/placed.ts';
import { createMemoryLedger, ENVIRONMENT } from '../memory-ledger.ts';
import { approvedAt, buildOperation, FORCED_PROMOTE, operationEnded, promoted } from '../reconciler/operations.ts';
import type { TimedEvent } from '../reconciler/set-up-reconciler.ts';
import { stepDone } from './fixture.ts';

const [app, world] = [withWorkers(), { config: buildTestConfig(), environment: ENVIRONMENT }];
const LOWER: GuardedChange = { kind: 'lower-capacity', region: STANDBY };
const KEEP: GuardedChange = { kind: 'keep-capacity', region: STANDBY };

/** `recent` is what the caller has read. `events` are what the newest operation has in the ledger by now. */
function stage(recent: readonly Operation[] = [], events?: readonly TimedEvent[], ownId?: string) {
  const ledger = createMemoryLedger({ now: () => timeAt(0) });
  const lock = (operation: string) =>
    ledger.put(ledger.app('shop'), { type: 'operation-started', by: 'ana', data: { operation, by: 'ana' } });
  if (events !== undefined) {
    lock(OPERATION_ID);
    for (const { event } of [...listRequestEvents(FORCED_PROMOTE.plan, FORCED_PROMOTE.facts), ...events])
      ledger.put(ledger.op(OPERATION_ID), event);
  }
  const seen = { now_ms: 0, count: 0, whileObserving: (): unknown => undefined };
  const observer = {
    getNow_ms: () => seen.now_ms,
    sleep: async (time_ms: number) => {
      seen.now_ms += time_ms;
    },
    observePlacement: async () => {
      seen.count += 1;
      await Promise.resolve();
      seen.whileObserving();
      return buildWorkloadPlacement(AT_HOME, seen.now_ms / 1000);
    },
  };
  return {
    guard: createGuard({ ...world, ledger, observer }, { name: 'shop', app, operations: recent }, ownId),
    seen,
    lock,
  };
}

describe('the guard’s observation', () => {
  test('the guard reuses an observation for 5 seconds', async () => {
    const { guard, seen } = stage();
    seen.whileObserving = () => (seen.now_ms += 9_000);
    await Promise.all([guard.observePlacement(), guard.check(LOWER)]);
    seen.now_ms += 4_999;
    await guard.check(LOWER);
    expect(seen.count).toBe(1);
    seen.now_ms += 1;
    await guard.check(LOWER);
    expect(seen.count).toBe(2);
  });
  test('the guard observes again after a worker is stopped', async () => {
    const { guard, seen } = stage();
    await guard.check({ kind: 'stop-worker', region: STANDBY });
    await guard.check({ kind: 'start-worker', region: HOME, section: 'workers', name: 'nightly' });
    expect(seen.count).toBe(2);
  });
  test('waitAndObserve refreshes the observation, while peekPlacement only returns the cached one', async () => {
    const { guard, seen } = stage();
    expect(guard.peekPlacement()).toBeUndefined();
    const times = [await guard.observePlacement(), await guard.waitAndObserve(), await guard.peekPlacement()];
    expect([times.map((placement) => placement?.at), seen.count]).toEqual([[0, 5, 5].map(timeAt), 2]);
  });
  test('the guard’s check throws when its observation fails', async () => {
    const { guard, seen } = stage();
    seen.whileObserving = () => {
      throw new Error('no placement');
    };
    await expect(guard.check(KEEP)).rejects.toThrow('no placement');
  });
});

describe('the guard’s ledger check', () => {
  const asking = buildOperation();
  test('refuses a change when another request takes the lock during the observation', async () => {
    const { guard, seen, lock } = stage(
      [buildOperation([operationEnded('declined', 9)])],
      [operationEnded('declined', 9)],
    );
    seen.whileObserving = () => lock('newer');
    expect(await guard.check(KEEP)).toEqual({ code: 'in-use', operation: 'newer' });
  });
  test.each<[string, readonly TimedEvent[], GuardedChange, string | undefined]>([
    ['still asks', [], LOWER, 'in-use'],
    ['still asks', [], KEEP, undefined],
    ['has begun to move', [...approvedAt(60), stepDone('preflight', 62)], KEEP, 'in-use'],
    ['was declined', [operationEnded('declined', 60)], LOWER, undefined],
    ['has succeeded', [...approvedAt(60), operationEnded('succeeded', 400)], LOWER, 'moved'],
  ])('uses the current ledger state of a request that %s', async (_, events, change, code) => {
    expect((await stage([asking], events).guard.check(change))?.code).toBe(code);
  });
  test('an operation does not block its own rollback', async () => {
    expect(await stage([asking], [], OPERATION_ID).guard.check(LOWER)).toBeUndefined();
    expect(await stage([asking], [], 'another').guard.check(LOWER)).toEqual({
      code: 'in-use',
      operation: OPERATION_ID,
    });
  });
  test('checks changes against the last move while a newer request is pending', async () => {
    expect((await stage([asking, promoted('fenced')], []).guard.check(KEEP))?.code).toBe('moved');
  });
});
