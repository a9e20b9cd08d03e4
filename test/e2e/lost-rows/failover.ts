import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startLink } from '../../../scripts/link.ts';
import { type Postgres, prepareRestore, startCopy, startPostgres } from '../../../scripts/postgres.ts';
import { narrate, waitFor } from '../support.ts';
import { GUIDE_SHOP } from './guide-shop.ts';
import { formatShop, LATER_WRITES, LOST_WRITES, SCHEMA } from './shop.ts';
import { computeTruth, type Line } from './truth.ts';
import { readChanges, startDecoding } from './wal.ts';

/** Production prints values in other formats than home, as with another parameter group. */
const OTHER_FORMATS = [
  "timezone = 'Asia/Kolkata'",
  "datestyle = 'German'",
  "intervalstyle = 'iso_8601'",
  "bytea_output = 'escape'",
  'extra_float_digits = -3',
];

export interface Failover {
  readonly old: Postgres;
  readonly base: Postgres;
  /** Restored to a time at which production had written already. */
  readonly lateBase: Postgres;
  readonly live: Postgres;
  readonly truth: readonly Line[];
}

/** Cuts replication under load, promotes the standby, writes on both sides, and restores the standby by time. */
export async function failOver(orders: number, cleanUps: (() => unknown)[]): Promise<Failover> {
  const stopLater = <T extends { stop(): unknown }>(part: T): T => {
    cleanUps.push(part.stop);
    return part;
  };
  const old = stopLater(await startPostgres(['wal_level = logical', "wal_keep_size = '1GB'"]));
  await old.query(formatShop(orders));
  await old.query(GUIDE_SHOP);
  await startDecoding(old);
  const link = stopLater(await startLink(old.getUrl()));
  const folder = await old.backUp();
  writeFileSync(join(folder, 'standby.signal'), '');
  const live = stopLater(await startCopy(folder, [`primary_conninfo = '${link.url}'`, ...OTHER_FORMATS]));
  const backups = [await live.backUp(), await live.backUp()] as const;

  let isCut = false;
  const keepTrading = async (): Promise<void> => {
    while (!isCut) await old.query('call trade(100)');
  };
  const cut = async (): Promise<void> => {
    const hasOrders = async (): Promise<boolean> => Number(await live.query('select count(*) from items')) > 100;
    await waitFor('orders in the standby', hasOrders);
    link.stop();
    isCut = true;
  };
  await Promise.all([keepTrading(), keepTrading(), keepTrading(), cut()]);
  await old.query(LOST_WRITES);

  const promotedAt = new Date();
  await live.query('select pg_promote(true, 300)');
  const forkLsn = await live.query('select pg_last_wal_replay_lsn()');
  narrate(`Replication was cut under load, and the standby is promoted at ${forkLsn}`);
  await startDecoding(live);
  await Promise.all([old.query('call trade(200)'), live.query('call trade(100)')]);
  const lateAt = new Date();
  await live.query(LATER_WRITES);

  const restore = async (backup: string, time: Date): Promise<Postgres> => {
    prepareRestore(backup, live.folder, time);
    const server = stopLater(await startCopy(backup));
    await waitFor('the restore', async () => (await server.query('select pg_is_in_recovery()')) === 'f');
    return server;
  };
  const [base, lateBase] = [await restore(backups[0], promotedAt), await restore(backups[1], lateAt)];
  narrate(`The standby's backup is restored to ${promotedAt.toISOString()}`);
  const truth = computeTruth(SCHEMA, await readChanges(old, forkLsn), await readChanges(live));
  return { old, base, lateBase, live, truth };
}
