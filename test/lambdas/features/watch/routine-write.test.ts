import { beforeEach, expect, test, vi } from 'vitest';
import type { ApplicationConfig } from '../../../../core/base/config/schema.ts';
import { recordPlacement } from '../../../../lambdas/engine/placement-history.ts';
import { addRoutineWrite, type WriteTarget } from '../../../../lambdas/features/watch/routine-write.ts';
import { shop } from '../../../core/fixture.ts';
import { placementOf, type Scene, STANDBY } from '../../../core/placements.ts';
import { net } from '../../web.ts';
import { ledger, useWatchedShop } from './watched-shop.ts';

useWatchedShop();

let target: WriteTarget;

beforeEach(async () => {
  target = { ledger, name: 'shop', app: { ...shop(), armed: {} } as ApplicationConfig, backgroundWrites: [] };
  // A sample without a write ends the result of the previous test.
  await addRoutineWrite(target, placementOf({ home: 'failing' }));
  net.ask = () => ({ status: 500 });
});

async function sample(scene: Scene): Promise<string | undefined> {
  const { writeWarning } = await addRoutineWrite(target, placementOf(scene));
  await Promise.all(target.backgroundWrites);
  return writeWarning;
}

const LOST: Scene = { home: 'lost', writer: 'none' };
const REROUTED: Scene = { ...LOST, dns: [STANDBY] };

test.each([LOST, REROUTED])('before an armed promote, a sample has the write of the one before: %j', async (first) => {
  expect([await sample(first), await sample(REROUTED)]).toEqual([undefined, 'HTTP 500']);
  net.ask = () => ({ status: 200 });
  expect([await sample(REROUTED), await sample(REROUTED)]).toEqual(['HTTP 500', undefined]);
});

test('a standby with a database gets no write before its users', async () => {
  await sample({ home: 'lost', writer: STANDBY, hasNoFollower: true });
  expect(net.sent).toEqual([]);
});

test('unreadable operations allow no write, and end no warning', async () => {
  await recordPlacement(ledger, 'shop', { ...placementOf(), writeWarning: 'HTTP 503' });
  vi.spyOn(ledger, 'readNewest').mockRejectedValueOnce(new Error('throttled'));
  expect([await sample({}), net.sent]).toEqual(['HTTP 503', []]);
});
