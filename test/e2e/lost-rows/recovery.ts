import assert from 'node:assert/strict';
import { chownSync, copyFileSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { UNPRIVILEGED } from '../../../scripts/postgres.ts';
import { blocksOf } from '../../contract/markdown.ts';
import { ROOT } from '../../contract/sources.ts';
import { execute, narrate } from '../support.ts';
import type { Line } from './truth.ts';

export type Side = 'old' | 'live';
type Edit = (text: string) => string;

/**
 * The database `shop` of the guide's examples, after a failover. The orders 811 to 813 are lost, each with two of the
 * items 2401 to 2406. Production has since placed one order with one item.
 */
export interface LostShop {
  /** The heading of the guide's section with the commands. */
  readonly heading: string;
  /** The ending of the exported files. */
  readonly ending: string;
  readonly authorityFile: string;
  /** Gives the engineer programs and passwords in `home`. Returns the variables for each side's block. */
  prepareHome(home: string): Readonly<Record<Side, NodeJS.ProcessEnv>>;
  /** Returns every value of an order and its items, except their ids. */
  readOrder(side: Side, id: number): Promise<string>;
  /** Runs a script in production as the application's user. */
  queryAsApp(sql: string): Promise<string>;
  /** Returns the edits of the guide's section "If production has reused the id", for the order 811. */
  planNewIds(): Promise<Readonly<Record<'orders' | 'items', Edit>>>;
  compare(): Promise<readonly Line[]>;
}

export const NEXT_ORDER = 'insert into orders (details) values (null); insert into items (order_id) values (811);';

/** Runs the guide's commands, and changes only their host names and the chosen ids. */
export async function checkRecovery(shop: LostShop): Promise<void> {
  const home = mkdtempSync(join(tmpdir(), 'muster-engineer-'));
  try {
    const engineer = await openTerminal(shop, home);
    await assertStates(shop, 'missing');

    await checkFailedLoad(shop, engineer);
    await checkKeptIds(shop, engineer);
    await checkNewId(shop, engineer);

    await assertStates(shop, 'same');
    narrate("The guide's commands return the chosen rows unchanged without root, and the next inserts work");
  } finally {
    rmSync(home, { recursive: true });
  }
}

interface Terminal {
  exportOrders(ids: string): Promise<void>;
  edit(table: string, change: Edit): void;
  load(): Promise<unknown>;
}

async function openTerminal(shop: LostShop, home: string): Promise<Terminal> {
  const guide = readFileSync(join(ROOT, 'docs/guides/lost-rows.md'), 'utf8');
  const section = guide.split(/^#+ /m).find((text) => text.startsWith(`${shop.heading}\n`));
  const [exporting, loading, ...others] = blocksOf(section ?? '', 'sh');
  assert.ok(exporting && loading && others.length === 0, `The guide's "${shop.heading}" must have two blocks.`);

  const variables = shop.prepareHome(home);
  copyFileSync(shop.authorityFile, join(home, 'global-bundle.pem'));
  giveAway(home);
  const type = (side: Side, block: string): Promise<{ stdout: string }> =>
    execute('bash', ['-c', block.replace(`${side.toUpperCase()}_HOST`, 'localhost')], {
      ...UNPRIVILEGED,
      cwd: home,
      env: { HOME: home, ...variables[side] },
    });
  assert.match((await type('live', 'id -u')).stdout, /^[1-9]/);

  const getFile = (table: string): string => join(home, `${table}.${shop.ending}`);
  return {
    async exportOrders(ids) {
      await type('old', exporting.replaceAll('812, 813', ids));
      assert.equal(statSync(getFile('orders')).mode & 0o777, 0o600);
    },
    edit: (table, change) => writeFileSync(getFile(table), change(readFileSync(getFile(table), 'utf8'))),
    load: () => type('live', loading),
  };
}

/** Makes a file the property of the user who runs PostgreSQL and the guide's commands. */
export function giveAway(path: string): void {
  if (UNPRIVILEGED !== undefined) chownSync(path, UNPRIVILEGED.uid, UNPRIVILEGED.gid);
}

async function assertStates(shop: LostShop, chosen: string): Promise<void> {
  const states = (await shop.compare()).map(({ key, state }) => [key?.['id'], state]);
  assert.deepEqual(Object.fromEntries(states), {
    811: 'key-reused',
    2401: 'key-reused',
    2402: 'parent-reused',
    ...Object.fromEntries([812, 813, 2403, 2404, 2405, 2406].map((id) => [id, chosen])),
  });
}

/** Items without their order must be refused, and must take the other order with them. */
async function checkFailedLoad(shop: LostShop, engineer: Terminal): Promise<void> {
  await engineer.exportOrders('812, 813');
  engineer.edit('orders', (text) => text.replace(/^(.*VALUES \()?813\b.*\n/m, ''));
  await assert.rejects(engineer.load(), { stderr: /foreign key constraint/ });
  assert.equal(await shop.queryAsApp('select count(*) from orders where id > 811'), '0');
}

async function checkKeptIds(shop: LostShop, engineer: Terminal): Promise<void> {
  await engineer.exportOrders('812, 813');
  await engineer.load();
  for (const id of [812, 813]) await assertReturned(shop, id, id);

  // Enough inserts to reach each recovered id, if a sequence had stayed behind.
  await shop.queryAsApp(NEXT_ORDER.repeat(6));
}

async function checkNewId(shop: LostShop, engineer: Terminal): Promise<void> {
  const rival = await shop.readOrder('live', 811);
  await engineer.exportOrders('811');
  await assert.rejects(engineer.load(), { stderr: /duplicate (key|entry)/i });

  for (const [table, change] of Object.entries(await shop.planNewIds())) engineer.edit(table, change);
  await engineer.load();
  await assertReturned(shop, 811, Number(await shop.queryAsApp('select max(id) from orders')));
  assert.equal(await shop.readOrder('live', 811), rival);
  await shop.queryAsApp(NEXT_ORDER);
}

async function assertReturned(shop: LostShop, oldId: number, liveId: number): Promise<void> {
  const lost = await shop.readOrder('old', oldId);
  assert.equal(lost.split('\n').length, 3, `The order ${oldId} must have two items:\n${lost}`);
  assert.equal(await shop.readOrder('live', liveId), lost);
}
