import assert from 'node:assert/strict';
import { join } from 'node:path';
import { ROOT } from '../../contract/sources.ts';
import { countOrders, promoteByForce } from '../moves.ts';
import { DATABASE_PASSWORD, getDatabaseAddress, HOME, STANDBY } from '../shop.ts';
import { execute, narrate } from '../support.ts';
import type { World } from '../world.ts';
import { readList } from './list.ts';

const LIST = 'lost-rows.jsonl';

/** After a forced promote, `muster lost-rows` must list every confirmed order that is lost, and none that production has. */
export async function promoteAndListLoss(world: World): Promise<void> {
  const { databases, front } = world;
  let calledAt: Date | undefined;
  front.calls.on('answered', ({ action }) => {
    if (action === 'FailoverGlobalCluster') calledAt ??= new Date();
  });
  await databases.backUp(STANDBY);
  await promoteByForce(world);
  assert.ok(calledAt !== undefined, 'Muster has not called FailoverGlobalCluster.');
  const hosts = {
    old: getDatabaseAddress(HOME),
    base: await databases.restore(STANDBY, calledAt),
    live: getDatabaseAddress(STANDBY),
  };
  const urls = Object.entries(hosts).map(
    ([name, host]) => `--${name}=postgres://shop@${host}/shop?sslrootcert=cert.pem`,
  );
  const args = [join(ROOT, 'cli/muster.ts'), 'lost-rows', ...urls, '--out', LIST];
  console.log((await execute(process.execPath, args, { env: { PGPASSWORD: DATABASE_PASSWORD } })).stdout);

  const lines = readList(LIST).filter(({ table }) => table === 'public.orders');
  const listed = lines.map(({ key }) => Number(key?.['id']));
  const { missing } = await countOrders(world, { id: 1 }, STANDBY);
  assert.notDeepEqual(missing, [], 'No confirmed order is lost, so the list proves nothing.');
  const unlisted = missing.map(({ id }) => id).filter((id) => !listed.includes(id));
  assert.deepEqual(unlisted, [], `The list lacks the lost orders ${unlisted}.`);
  assert.deepEqual(new Set(lines.map(({ change, state }) => `${change} ${state}`)), new Set(['insert missing']));
  const kept = await databases.query(STANDBY, `select id from orders where id in (${listed})`);
  assert.equal(kept, '', `The list names orders that production has: ${kept}`);
  narrate(`muster lost-rows lists ${listed.length} orders, with all ${missing.length} confirmed ones that are lost`);
}
