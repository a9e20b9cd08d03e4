import assert from 'node:assert/strict';
import { isFenceConfirmed } from '../../core/events/fence.ts';
import { checkDowntime, checkLoss, checkOneWriter, DOWNTIME_LABEL, measureDowntime, measureLoss_s } from './claims.ts';
import { readText } from './parts/blocks.ts';
import { publishConnections } from './parts/lag-metric.ts';
import type { Order } from './parts/users.ts';
import { operate, type Played, printExcerpt, type Request } from './people.ts';
import { HOME, type Region, STANDBY } from './shop.ts';
import { narrate, waitFor } from './support.ts';
import type { BaseWorld, World } from './world.ts';

/** Returns an order that users send from now on, when the region has confirmed it. */
export function waitForOrder({ orders }: BaseWorld, region: Region): Promise<Order> {
  const now_ms = Date.now();
  return waitFor(`an order in ${region}`, () => orders.find((one) => one.sent_ms > now_ms && one.region === region));
}

/** Returns the orders from `first` on, and those of them that were confirmed and are no row in the writer. */
export async function countOrders(
  world: World,
  first: Pick<Order, 'id'>,
  writer: Region,
): Promise<{ readonly orders: readonly Order[]; readonly missing: readonly Order[] }> {
  const last = await waitForOrder(world, writer);
  const listOrders = (): readonly Order[] => world.orders.filter(({ id }) => id >= first.id && id <= last.id);
  await waitFor('every order to end', () => listOrders().length > last.id - first.id);
  const orders = listOrders();
  const rows = new Set((await world.databases.query(writer, 'select id from orders')).split('\n').map(Number));
  const confirmed = orders.filter(({ region }) => region !== undefined);
  const missing = confirmed.filter(({ id }) => !rows.has(id));
  narrate(`${missing.length} of ${confirmed.length} confirmed orders are lost (${measureLoss_s(missing)} s of writes)`);
  return { orders, missing };
}

/** Compares what Slack was told of a move with the rows in PostgreSQL and with what users had. */
export async function checkMove(
  world: World,
  played: Pick<Played, 'root' | 'confirmations'>,
  first: Order,
  to: Region,
): Promise<readonly Order[]> {
  const { root, confirmations } = played;
  await waitFor(
    'the result in Slack',
    () => /Writes lost:/.test(readText(root)) && DOWNTIME_LABEL.test(readText(root)),
  );
  printExcerpt(root);
  const { orders, missing } = await countOrders(world, first, to);
  const downtime = measureDowntime(orders);
  narrate(`Users could not write for ${downtime.shortest_s} to ${downtime.longest_s} s`);
  const errors = [
    ...[...confirmations, readText(root)].flatMap((text) => checkLoss(text, missing)),
    ...checkDowntime(readText(root), downtime),
    ...checkOneWriter(orders, to),
  ];
  assert.ok(errors.length === 0, errors.join('\n'));
  return missing;
}

/** Moves the application while both regions are healthy. No confirmed order may be lost. */
export async function movePlanned(world: World, to: Region, options: Pick<Request, 'isStrict'> = {}): Promise<void> {
  const first = await waitForOrder(world, to === HOME ? STANDBY : HOME);
  const command = to === HOME ? 'failback shop' : 'promote shop';
  const played = await operate(world, { command, isForced: false, ...options });
  assert.deepEqual(await checkMove(world, played, first, to), [], 'A planned move has lost orders.');
}

/** Home is lost with orders on their way. */
export async function loseHome(world: World): Promise<void> {
  // So at least one order is lost, however slow the machine is.
  world.faults.isReplicationCut = true;
  await waitForOrder(world, HOME);
  world.faults.lost = HOME;
  narrate(`${HOME} is lost`);
}

interface ForcedOptions extends Pick<Request, 'isStrict'> {
  /** Where the comparison of the orders begins, if an earlier outage must not count. */
  readonly firstOrder?: Order;
}

/** Home is lost, unless it is already, and people promote the standby. */
export async function promoteByForce(world: World, { firstOrder, ...options }: ForcedOptions = {}): Promise<Played> {
  const first = firstOrder ?? world.orders.find(({ region }) => region === HOME);
  assert.ok(first !== undefined);
  if (world.faults.lost !== HOME) await loseHome(world);
  const played = await operate(world, { command: 'promote shop', isForced: true, ...options });
  assert.notDeepEqual(await checkMove(world, played, first, STANDBY), [], 'The cut should have cost an order.');
  return played;
}

/** Home returns with its old writer, and Muster fences it. */
async function wakeHome({ faults, ledger, regions }: World, { operation }: Played): Promise<void> {
  faults.lost = undefined;
  narrate(`${HOME} is back`);
  await waitFor('the fence', () =>
    ledger.list(operation, 'fence-observed').some(({ fence }) => isFenceConfirmed(fence)),
  );
  await waitFor('home to stop its tasks', () => regions[HOME].tasks.length === 0);
  assert.equal(regions[HOME].fixedResponse?.StatusCode, '503', "Home's listener is open although home is fenced.");
  narrate(`${HOME} is fenced`);
  faults.isReplicationCut = false;
}

/** Home returns, and a reprotect makes its PostgreSQL follow the writer. No order may fail meanwhile. */
export async function reprotectHome(world: World, promoted: Played): Promise<void> {
  const { databases } = world;
  const first = await waitForOrder(world, STANDBY);
  await wakeHome(world, promoted);
  assert.equal(await databases.query(HOME, 'select pg_is_in_recovery()'), 'f', 'Home should be a stale writer.');
  await publishConnections(databases, HOME);
  const { root } = await operate(world, { command: 'reprotect shop', isForced: false });
  await waitFor('the result in Slack', () => /is protected again/.test(readText(root)));
  printExcerpt(root);
  assert.equal(await databases.query(HOME, 'select pg_is_in_recovery()'), 't', 'Home does not follow.');
  const { id } = await waitForOrder(world, STANDBY);
  const findAtHome = () => databases.query(HOME, `select id from orders where id = ${id}`);
  await waitFor('a new order to arrive at home', async () => (await findAtHome()) !== '');
  const { orders, missing } = await countOrders(world, first, STANDBY);
  assert.deepEqual([...missing, ...orders.filter(({ region }) => region !== STANDBY)], [], 'Orders have failed.');
}

/** Home returns, Aurora makes it follow, and people fail back. */
export async function recoverHome(world: World, promoted: Played): Promise<void> {
  const first = await waitForOrder(world, STANDBY);
  await wakeHome(world, promoted);
  await world.databases.rejoin(HOME, STANDBY);
  await movePlanned(world, HOME);
  const { missing } = await countOrders(world, first, HOME);
  assert.deepEqual(missing, [], 'Orders were lost since home came back.');
}
