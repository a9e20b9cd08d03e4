import assert from 'node:assert/strict';
import type { Postgres } from '../../../scripts/postgres.ts';

export type Row = Readonly<Record<string, string | null>>;

/** A row that a committed transaction has added or removed. An update does both. */
export interface Change {
  readonly table: string;
  readonly transaction: string;
  readonly row: Row;
  readonly isAdded: boolean;
}

const NAME = String.raw`"(?:[^"]|"")+"|\w+`;
const HEAD = new RegExp(String.raw`^table (${NAME})\.(${NAME}): (INSERT|UPDATE|DELETE):(?: old-key:)?(.*)$`, 's');
const FIELD = new RegExp(String.raw`( new-tuple:)? (${NAME})\[[\w ]+(?:\[\])?\]:('(?:[^']|'')*'|\S+)`, 'gy');

export const startDecoding = (server: Postgres): Promise<unknown> =>
  server.query("select pg_create_logical_replication_slot('truth', 'test_decoding')");

/** Returns the changes of the transactions that committed after a position in the WAL. Tables need `replica identity full`. */
export async function readChanges(server: Postgres, afterLsn = '0/0'): Promise<readonly Change[]> {
  const answer = await server.query(`
    set timezone = 'UTC'; set datestyle = 'ISO'; set intervalstyle = 'postgres'; set bytea_output = 'hex'; set extra_float_digits = 1;
    with wal as (
      select *, max(lsn) over (partition by xid::text) commit_lsn
      from pg_logical_slot_peek_changes('truth', null, null) with ordinality)
    select json_agg(array[xid::text, data] order by ordinality) from wal where data like 'table %' and commit_lsn > '${afterLsn}'`);
  const records: readonly (readonly [string, string])[] = JSON.parse(answer);
  const changes = records.flatMap(([transaction, text]) => parseRecord(transaction, text));
  // test_decoding leaves the nulls out of a removed row.
  const added = new Map(changes.filter(({ isAdded }) => isAdded).map(({ table, row }) => [table, row]));
  return changes.map((change) => {
    const nulls = Object.keys(added.get(change.table) ?? {}).map((column) => [column, null]);
    return { ...change, row: { ...Object.fromEntries(nulls), ...change.row } };
  });
}

function parseRecord(transaction: string, text: string): readonly Change[] {
  const [, schema = '', name = '', action, rest] = HEAD.exec(text) ?? [];
  const fields = [...(rest ?? '').matchAll(FIELD)];
  assert.equal(fields.map(([field]) => field).join(''), rest, `test_decoding has written an unknown record: ${text}`);
  const removed: Record<string, string | null> = {};
  const added: Record<string, string | null> = {};
  let row = action === 'INSERT' ? added : removed;
  for (const [, newTuple, quoted = '', value = ''] of fields) {
    if (newTuple !== undefined) row = added;
    const column = unquote(quoted, '"');
    if (value === 'unchanged-toast-datum') row[column] = removed[column] ?? null;
    else row[column] = value === 'null' ? null : unquote(value, "'");
  }
  // The shop names a partition after its parent.
  const table = `${unquote(schema, '"')}.${unquote(name, '"').replace(/_part\d$/, '')}`;
  return [
    ...(action === 'INSERT' ? [] : [{ table, transaction, row: removed, isAdded: false }]),
    ...(action === 'DELETE' ? [] : [{ table, transaction, row: added, isAdded: true }]),
  ];
}

const unquote = (text: string, quote: string): string =>
  text.startsWith(quote) ? text.slice(1, -1).replaceAll(quote + quote, quote) : text;
