import { describe, expect, test } from 'vitest';
import type { Operation } from '../../../core/engine/operation.ts';
import type { GuardedChange } from '../../../core/steps/guard.ts';
import { createGuard } from '../../../lambdas/steps/guard.ts';
import { config, HOME, ID, later, opening, STANDBY } from '../../core/fixture.ts';
import { AT_HOME, placed, withWorkers } from '../../core/placed.ts';
import { ENVIRONMENT, memoryLedger } from '../memory-ledger.ts';
import type { Timed } from '../reconciler/found.ts';
import { approvedBy, end, lost, operationWith, promoted } from '../reconciler/operations.ts';
import { ended } from './fixture.ts';

const [app, world] = [withWorkers(), { config: config(), environment: ENVIRONMENT }];
const LOWER: GuardedChange = { kind: 'lower-capacity', region: STANDBY };
const KEEP: GuardedChange = { kind: 'keep-capacity', region: STANDBY };

/** `recent` is what the caller has read. `events` are what the newest operation has in the ledger by now. */
function stage(recent: readonly Operation[] = [], events?: readonly Timed[], ownId?: string) {
  const ledger = memoryLedger({ now: () => later(0) });
  const lock = (operation: string) =>
    ledger.put(ledger.app('shop'), { type: 'operation-started', by: 'ana', data: { operation, by: 'ana' } });
  if (events !== undefined) {
    lock(ID);
    for (const { event } of [...opening(lost.plan, lost.facts), ...events]) ledger.put(ledger.op(ID), event);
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
      return placed(AT_HOME, seen.now_ms / 1000);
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
    expect([times.map((placement) => placement?.at), seen.count]).toEqual([[0, 5, 5].map(later), 2]);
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
  const asking = operationWith();
  test('refuses a change when another request takes the lock during the observation', async () => {
    const { guard, seen, lock } = stage([operationWith([end('declined', 9)])], [end('declined', 9)]);
    seen.whileObserving = () => lock('newer');
    expect(await guard.check(KEEP)).toEqual({ code: 'in-use', operation: 'newer' });
  });
  test.each<[string, readonly Timed[], GuardedChange, string | undefined]>([
    ['still asks', [], LOWER, 'in-use'],
    ['still asks', [], KEEP, undefined],
    ['has begun to move', [...approvedBy(60), ended('preflight', 62)], KEEP, 'in-use'],
    ['was declined', [end('declined', 60)], LOWER, undefined],
    ['has succeeded', [...approvedBy(60), end('succeeded', 400)], LOWER, 'moved'],
  ])('uses the current ledger state of a request that %s', async (_, events, change, code) => {
    expect((await stage([asking], events).guard.check(change))?.code).toBe(code);
  });
  test('an operation does not block its own rollback', async () => {
    expect(await stage([asking], [], ID).guard.check(LOWER)).toBeUndefined();
    expect(await stage([asking], [], 'another').guard.check(LOWER)).toEqual({ code: 'in-use', operation: ID });
  });
  test('checks changes against the last move while a newer request is pending', async () => {
    expect((await stage([asking, promoted('fenced')], []).guard.check(KEEP))?.code).toBe('moved');
  });
});
