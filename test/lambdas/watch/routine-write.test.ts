import { beforeEach, expect, test, vi } from 'vitest';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import type { NewEvent } from '../../../core/events/events.ts';
import { recordPlacement } from '../../../lambdas/evidence/placement-history.ts';
import { addRoutineWrite, type WriteTarget } from '../../../lambdas/watch/routine-write.ts';
import { getShop } from '../../core/fixture.ts';
import { buildPlacement, type PlacementScene, STANDBY } from '../../core/placements.ts';
import { approvedAt, operationEnded } from '../reconciler/operations.ts';
import { setUpReconciler } from '../reconciler/set-up-reconciler.ts';
import { fakeNetwork } from '../web.ts';
import { ledger, useWatchedShop } from './watched-shop.ts';

useWatchedShop();

let target: WriteTarget;

beforeEach(async () => {
  target = { ledger, name: 'shop', app: { ...getShop(), armed: {} } as ApplicationConfig, backgroundWrites: [] };
  // A sample without a write ends the result of the previous test.
  await addRoutineWrite(target, buildPlacement({ home: 'failing' }));
  fakeNetwork.ask = () => ({ status: 500 });
});

async function sample(scene: PlacementScene): Promise<string | undefined> {
  const { writeWarning } = await addRoutineWrite(target, buildPlacement(scene));
  await Promise.all(target.backgroundWrites);
  return writeWarning;
}

const LOST: PlacementScene = { home: 'lost', writer: 'none' };
const REROUTED: PlacementScene = { ...LOST, dns: [STANDBY] };

test.each([LOST, REROUTED])('before an armed promote, a sample has the write of the one before: %j', async (first) => {
  expect([await sample(first), await sample(REROUTED)]).toEqual([undefined, 'HTTP 500']);
  fakeNetwork.ask = () => ({ status: 200 });
  expect([await sample(REROUTED), await sample(REROUTED)]).toEqual(['HTTP 500', undefined]);
});

test('a run’s last sample sends no further early write, and passes on the result before it', async () => {
  await sample(LOST);
  const sentCount = fakeNetwork.sent.length;

  await addRoutineWrite(target, buildPlacement(LOST), true);
  await Promise.all(target.backgroundWrites);
  expect(fakeNetwork.sent).toHaveLength(sentCount);
  expect(await sample(REROUTED)).toBe('HTTP 500');
});

test('a standby with a database gets no write before its users', async () => {
  await sample({ home: 'lost', writer: STANDBY, hasNoFollower: true });
  expect(fakeNetwork.sent).toEqual([]);
});

test('unreadable operations allow no write, and end no warning', async () => {
  await recordPlacement(ledger, 'shop', { ...buildPlacement(), writeWarning: 'HTTP 503' });
  vi.spyOn(ledger, 'readNewest').mockRejectedValueOnce(new Error('throttled'));
  expect([await sample({}), fakeNetwork.sent]).toEqual(['HTTP 503', []]);
});

test('an operation is read until it has ended, and the next one is read again', async () => {
  const countReads = async (next: WriteTarget['ledger']): Promise<number> => {
    target = { ...target, ledger: next };
    const readAll = vi.spyOn(next, 'readAll').mockClear();
    await sample({});
    await sample({});
    return readAll.mock.calls.length;
  };
  expect(await countReads((await setUpReconciler(approvedAt(60), 600)).ledger)).toBe(2);
  const { ledger: ended } = await setUpReconciler([...approvedAt(60), operationEnded('aborted', 400)], 600);
  expect(await countReads(ended)).toBe(1);
  const started = { type: 'operation-started', by: 'muster', data: { operation: 'next' } } as NewEvent;
  await ended.append(ended.app('shop'), () => started);
  expect(await countReads(ended)).toBe(2);
});
