import assert from 'node:assert/strict';
import { checkOneWriter } from './claims.ts';
import { countOrders, promoteByForce, recoverHome, waitForOrder } from './moves.ts';
import { resolveName } from './parts/dns.ts';
import { listAliases } from './parts/route53.ts';
import { type Order, startUsers } from './parts/users.ts';
import { API, type Entrance, getBalancerAddress, HOME, MAIN, REGIONS, type Region, STANDBY } from './shop.ts';
import { narrate } from './support.ts';
import type { World } from './world.ts';

/** Above the ids of the main entrance's users. */
const FIRST_ID = 1_000_000;

/** Checks the resolver's answers without waiting, because Muster has said that the move is done. */
async function checkNames(region: Region): Promise<void> {
  for (const entrance of [MAIN, API]) {
    const address = await resolveName(entrance.record);
    assert.equal(address, getBalancerAddress(region, entrance), `${entrance.record} leads to ${address}.`);
    narrate(`${entrance.record} leads to its own load balancer in ${region}`);
  }
}

function checkAddresses(entrance: Entrance, orders: readonly Order[]): void {
  const reached = [...new Set(orders.flatMap(({ host }) => host ?? []))];
  const own = REGIONS.map((region) => getBalancerAddress(region, entrance));
  assert.deepEqual(reached, own, `Users of ${entrance.record} have reached ${reached.join(', ')}.`);
}

/** Two names in two hosted zones leave a lost region and return. Each has its own load balancers, tasks and users. */
export async function moveTwoNames(world: World): Promise<void> {
  const api: World = { ...world, orders: startUsers(API.record, FIRST_ID) };
  const readZones = (): Promise<unknown> => Promise.all([listAliases(MAIN), listAliases(API)]);
  const before = await readZones();
  await waitForOrder(api, HOME);

  const promoted = await promoteByForce(world);
  await checkNames(STANDBY);
  const first = await waitForOrder(api, STANDBY);

  await recoverHome(world, promoted);
  await checkNames(HOME);
  const { orders, missing } = await countOrders(api, first, HOME);
  assert.deepEqual(missing, [], `Orders through ${API.record} were lost after the promote.`);
  const ofBothNames = [...orders, ...world.orders.filter(({ sent_ms }) => sent_ms >= first.sent_ms)];
  assert.deepEqual(checkOneWriter(ofBothNames, HOME), []);
  checkAddresses(MAIN, world.orders);
  checkAddresses(API, api.orders);
  assert.deepEqual(await readZones(), before, 'The record sets have changed.');
}
