import { findIndex, listColumnNames, listKeyNames, type Table } from './catalog.ts';
import type { Change, State, TableChanges, Version } from './changes.ts';
import { QueryError } from './errors.ts';
import type { LostRow } from './list-file.ts';
import { BATCH_ROWS, readByKey, readByLocation, renderText, type Values } from './rows.ts';
import { awaitBoth, type Session, type Sessions } from './session.ts';

const BATCH_BYTES = 1_000_000;
/** The approximate memory overhead of one column value, in addition to its text. */
const COLUMN_BYTES = 32;

/** Sets each change's state from production, and passes the rows to `save`. Returns why rows stay `unchecked`, if any do. */
export async function askProduction(
  sessions: Sessions,
  { old, base, changes }: TableChanges,
  liveTable: Table | undefined,
  save: (rows: readonly LostRow[]) => Promise<void>,
): Promise<string | undefined> {
  const [names, keyNames] = [listColumnNames(old), listKeyNames(old)];
  const texts = names.map(renderText);
  const index = liveTable && findIndex(liveTable, keyNames);
  let obstacle = findObstacle(old, liveTable);

  async function readLive(keys: readonly Values[]): Promise<readonly (Values | undefined)[] | undefined> {
    if (obstacle !== undefined || liveTable === undefined || index === undefined) return undefined;
    try {
      return await sessions.live.read((query) => readByKey<Values>(query, liveTable, texts, index, keys));
    } catch (error) {
      if (!(error instanceof QueryError)) throw error;
      obstacle = `it is unreadable in ${error.message}`;
      return undefined;
    }
  }

  for (const batch of splitBySize(changes, names.length)) {
    const [afters, befores] = await awaitBoth(
      readValues(
        sessions.old,
        old,
        texts,
        batch.map(({ after }) => after),
      ),
      readValues(
        sessions.base,
        base,
        texts,
        batch.map(({ before }) => before),
      ),
    );
    const keys = batch.map((_, place) =>
      keyNames.map((name) => (afters[place] ?? befores[place])?.[names.indexOf(name)] ?? null),
    );
    const lives = await readLive(keys);
    const rows = batch.map((change, place): LostRow => {
      const [before, after, live] = [befores[place], afters[place], lives?.[place]];
      if (lives !== undefined) change.state = decideState(before, after, live);
      return {
        table: old.name,
        key: keyNames.length === 0 ? null : toRecord(keyNames, keys[place]),
        change: before === undefined ? 'insert' : after === undefined ? 'delete' : 'update',
        transaction: keyNames.length === 0 || change.after === undefined ? null : String(change.after.xmin),
        before: toRecord(names, before),
        after: toRecord(names, after),
        live: toRecord(names, live),
      };
    });
    await save(rows);
  }
  return obstacle;
}

function findObstacle(old: Table, live: Table | undefined): string | undefined {
  if (listKeyNames(old).length === 0) return 'it has no primary key';
  if (live === undefined) return '--live lacks the table';
  const liveNames = new Set(listColumnNames(live));
  const absent = listColumnNames(old).find((name) => !liveNames.has(name));
  if (absent !== undefined) return `--live lacks the column ${absent}`;
  return findIndex(live, listKeyNames(old)) === undefined ? '--live has no unique index on its key' : undefined;
}

function decideState(before: Values | undefined, after: Values | undefined, live: Values | undefined): State {
  const isLive = (row: Values | undefined): boolean =>
    row && live ? row.every((value, place) => value === live[place]) : row === live;
  if (isLive(before)) return 'missing';
  if (isLive(after)) return 'same';
  return before === undefined ? 'key-reused' : 'changed-since';
}

function* splitBySize(changes: readonly Change[], columnCount: number): Generator<readonly Change[]> {
  let start = 0;
  let size_bytes = 0;
  for (const [place, { before, after }] of changes.entries()) {
    size_bytes += (before?.size_bytes ?? 0) + (after?.size_bytes ?? 0) + columnCount * COLUMN_BYTES;
    const end = place + 1;
    if (size_bytes < BATCH_BYTES && end - start < BATCH_ROWS && end < changes.length) continue;
    yield changes.slice(start, end);
    [start, size_bytes] = [end, 0];
  }
}

async function readValues(
  session: Session,
  table: Table | undefined,
  texts: readonly string[],
  versions: readonly (Version | undefined)[],
): Promise<readonly (Values | undefined)[]> {
  const locations = versions.flatMap((version) => version?.location ?? []);
  if (table === undefined || locations.length === 0) return [];
  const rows = await session.read((query) => readByLocation<Values>(query, table, texts, locations));
  return versions.map((version) => version && rows.shift());
}

const toRecord = (names: readonly string[], values: Values | undefined): LostRow['live'] =>
  values === undefined ? null : Object.fromEntries(names.map((name, place) => [name, values[place] ?? null]));
