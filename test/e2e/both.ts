import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { countOrders, waitForOrder } from './moves.ts';
import { readText } from './parts/blocks.ts';
import { listAliases } from './parts/route53.ts';
import { operate, printExcerpt, readStatus } from './people.ts';
import { HOME, STANDBY } from './shop.ts';
import { narrate, waitFor } from './support.ts';
import type { World } from './world.ts';

/** Longer than a turn of each weighted set, and the resolver's cache. */
const OUT_FOR_MS = 80_000;

async function rotate(world: World, command: string): Promise<void> {
  const { root } = await operate(world, { command, isForced: false });
  await waitFor('the result in Slack', () => /DONE/.test(readText(root)));
  printExcerpt(root);
}

/** People take the standby out while it serves, and put it back. */
export async function takeOutAndPutBack(world: World): Promise<void> {
  const [first, before] = [await waitForOrder(world, STANDBY), await listAliases()];
  await rotate(world, `take-out shop ${STANDBY}`);
  const out_ms = Date.now();
  assert.equal(world.regions[HOME].tasks.length, 2, 'Home lacks the tasks of both regions.');
  await readStatus(world);
  await sleep(OUT_FOR_MS);
  const whileOut = world.orders.filter(({ sent_ms }) => sent_ms > out_ms);
  const late = whileOut.filter(({ region }) => region === STANDBY);
  narrate(`${late.length} of ${whileOut.length} orders have reached ${STANDBY} since the take-out`);
  assert.deepEqual(late, [], 'Orders have reached a region that is out.');

  await rotate(world, 'put-back shop');
  await waitForOrder(world, STANDBY);
  const { orders, missing } = await countOrders(world, first, HOME);
  assert.deepEqual([...missing, ...orders.filter(({ region }) => region === undefined)], [], 'Orders have failed.');
  assert.equal(await world.databases.query(STANDBY, 'select pg_is_in_recovery()'), 't', 'The standby is a writer.');
  assert.deepEqual(await listAliases(), before);
}
