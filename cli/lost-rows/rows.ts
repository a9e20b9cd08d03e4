import { escapeIdentifier } from 'pg';
import type { KeyColumn, Table } from './catalog.ts';
import { ComparisonError } from './errors.ts';
import type { Query } from './session.ts';

/** A row's physical address, `TABLEOID CTID`. Valid only in one copy's snapshot, but works for tables without a key. */
export type Location = string;
export type Values = (string | null)[];

export const BATCH_ROWS = 500;

// These SQL fragments assume that the query gives its table the alias `t`.
export const renderSource = (table: Table): string => `${table.isPartitioned ? '' : 'only '}${table.id}`;
export const renderText = (name: string): string => `t.${escapeIdentifier(name)}::text`;
export const renderLocation = (alias: string): string => `concat(${alias}.tableoid, ' ', ${alias}.ctid)`;
export const renderMatch = (alias: string, { name, type, operator, collate }: KeyColumn, value: string): string =>
  `${alias}.${escapeIdentifier(name)}::${type} ${operator} ${value} ${collate}`;

export const getTableOid = (location: Location): string => location.slice(0, location.indexOf(' '));

/** Evaluates SQL expressions on the row at each location. The results are in the order of `locations`. */
export async function readByLocation<Row extends unknown[]>(
  query: Query,
  table: Table,
  expressions: readonly string[],
  locations: readonly Location[],
): Promise<Row[]> {
  const condition = 't.tableoid = k.v0::oid and t.ctid = k.v1::tid';
  const rows: Row[] = [];
  for (let start = 0; start < locations.length; start += BATCH_ROWS) {
    const inputs = locations.slice(start, start + BATCH_ROWS).map((location) => location.split(' '));
    for (const row of await selectMatchingRows<Row>(query, table, expressions, condition, inputs)) {
      if (row === undefined)
        throw new ComparisonError(
          `${table.name} was rewritten during the comparison`,
          'Stop all changes to --old and --base, and run the command again.',
        );
      rows.push(row);
    }
  }
  return rows;
}

/** Evaluates SQL expressions on the row with each key, in the order of `keys`. A missing row gives undefined. */
export function readByKey<Row extends unknown[]>(
  query: Query,
  table: Table,
  expressions: readonly string[],
  index: readonly KeyColumn[],
  keys: readonly Values[],
): Promise<(Row | undefined)[]> {
  const condition = index.map((column, place) => renderMatch('t', column, `k.v${place}::${column.type}`)).join(' and ');
  return selectMatchingRows(query, table, expressions, condition, keys);
}

/** Fetches one row per input. The lateral subquery's `limit` forces single lookups, where a join might scan the table. */
async function selectMatchingRows<Row extends unknown[]>(
  query: Query,
  table: Table,
  expressions: readonly string[],
  condition: string,
  inputs: readonly Values[],
): Promise<(Row | undefined)[]> {
  const arrays = inputs[0]?.map((_, place) => inputs.map((input) => input[place]));
  if (arrays === undefined) return [];
  const rows = await query<[number, ...unknown[]]>(
    `select k.place::int - 1, found.*
     from unnest(${arrays.map((_, place) => `$${place + 1}::text[]`).join()}) with ordinality k(${arrays.map((_, place) => `v${place}`).join()}, place),
     lateral (select ${expressions.join()} from ${renderSource(table)} t where ${condition} limit 1) found`,
    arrays,
  );
  const found = new Map(rows.map((row) => [row[0], row.slice(1) as Row]));
  return inputs.map((_, place) => found.get(place));
}
