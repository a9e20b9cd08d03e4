import assert from 'node:assert/strict';
import { existsSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Postgres } from '../../../scripts/postgres.ts';
import { openTeam } from '../../cli/team.ts';
import { narrate } from '../support.ts';
import { failOver } from './failover.ts';
import { loseOrders } from './guide-shop.ts';
import { readList } from './list.ts';
import { checkRecovery } from './recovery.ts';
import type { Line } from './truth.ts';

const STATES = ['changed-since', 'key-reused', 'missing', 'parent-reused', 'same', 'unchecked'];

/**
 * Compares the list of the installed `muster lost-rows` with the WAL, and then recovers rows as the guide says. Throws
 * if a result is wrong. The lists go into `folder`.
 */
export async function playLostRows(folder: string, orders: number): Promise<void> {
  const team = await openTeam();
  const cleanUps: (() => unknown)[] = [team.close];
  try {
    const { old, base, lateBase, live, truth } = await failOver(orders, cleanUps);
    writeFileSync(join(folder, 'truth.jsonl'), `${formatSorted(truth).join('\n')}\n`);
    assert.deepEqual([...new Set(truth.map(({ state }) => state))].sort(), STATES, 'The load must reach each state.');
    const file = join(folder, 'list.jsonl');
    const compare = (asOld: Postgres, asBase: Postgres, database?: string, out = file): ReturnType<typeof team.type> =>
      team.type('node_modules/.bin/muster lost-rows --old "$OLD" --base "$BASE" --live "$LIVE" --out "$OUT"', {
        OLD: asOld.getUrl(database),
        BASE: asBase.getUrl(database),
        LIVE: live.getUrl(database),
        OUT: out,
      });

    for (const { status, said } of [await compare(old, lateBase), await compare(base, old)]) {
      assert.equal(status, 1, `A late or swapped base was not refused:\n${said}`);
      assert.match(said, /--base.*swapped/s);
      assert.ok(!existsSync(file), 'A refusal has left a file.');
    }
    narrate('A late base and a swapped base are refused');

    const { status, said } = await compare(old, base);
    console.log(said);
    assert.equal(status, 0);
    assert.ok(!said.includes(new URL(old.getUrl()).password), 'The password was printed.');
    assert.equal(statSync(file).mode & 0o777, 0o600);
    assert.deepEqual(formatSorted(readList(file)), formatSorted(truth));
    narrate(`The list equals the WAL in all ${truth.length} rows, from the installed archive on Node ${team.node}`);

    let runCount = 0;
    const compareShop = async (): Promise<readonly Line[]> => {
      const out = join(folder, `shop-${++runCount}.jsonl`);
      const result = await compare(old, base, 'shop', out);
      assert.equal(result.status, 0, result.said);
      return readList(out);
    };
    await checkRecovery(await loseOrders({ old, live }, folder, compareShop));
  } finally {
    for (const cleanUp of cleanUps) await cleanUp();
  }
}

const sortFields = (_name: string, value: unknown): unknown =>
  value instanceof Object
    ? Object.fromEntries(Object.entries(value).sort(([one], [other]) => one.localeCompare(other)))
    : value;

const formatSorted = (lines: readonly Line[]): readonly string[] =>
  lines.map((line) => JSON.stringify(line, sortFields)).sort();
