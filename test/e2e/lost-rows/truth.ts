import { isDeepStrictEqual } from 'node:util';
import type { Change, Row } from './wal.ts';

/** What `muster lost-rows` must list, computed from the WAL alone. It shares no code with the command. */

/** A line of the command's file. */
export interface Line {
  readonly table: string;
  readonly key: Row | null;
  readonly change: 'insert' | 'update' | 'delete';
  readonly state: string;
  readonly transaction: string | null;
  readonly before: Row | null;
  readonly after: Row | null;
  readonly live: Row | null;
}

export interface Schema {
  /** The columns of each primary key, by table. */
  readonly keys: Readonly<Record<string, readonly string[]>>;
  /** Each names the `id` of its parent. */
  readonly references: readonly { readonly table: string; readonly column: string; readonly parent: string }[];
}

type NetChange = Pick<Line, 'table' | 'key' | 'transaction' | 'before' | 'after'>;

/** `lost` are the changes that the standby never got, and `later` those that it made as the writer. */
export function computeTruth(schema: Schema, lost: readonly Change[], later: readonly Change[]): readonly Line[] {
  const production = mergeByKey(schema, later);
  const lines = [...mergeByKey(schema, lost)].flatMap(([id, net]): Line[] => {
    if (isDeepStrictEqual(net.before, net.after)) return [];
    const since = production.get(id);
    const live = since === undefined ? net.before : since.after;
    return [{ ...net, change: nameChange(net), state: judge(net, live), live }];
  });
  return markChildren(schema, [...lines, ...countCopies(lost.filter(({ table }) => !schema.keys[table]))]);
}

function mergeByKey({ keys }: Schema, changes: readonly Change[]): ReadonlyMap<string, NetChange> {
  const merged = new Map<string, NetChange>();
  for (const { table, row, isAdded, transaction } of changes) {
    const columns = keys[table];
    if (columns === undefined) continue;
    const key = Object.fromEntries(columns.map((column) => [column, row[column] ?? null]));
    const id = JSON.stringify([table, key]);
    const { before } = merged.get(id) ?? { before: isAdded ? null : row };
    merged.set(id, { table, key, before, after: isAdded ? row : null, transaction: isAdded ? transaction : null });
  }
  return merged;
}

function countCopies(changes: readonly Change[]): readonly Line[] {
  const gains = new Map<string, { readonly table: string; readonly row: Row; readonly gain: number }>();
  for (const { table, row, isAdded } of changes) {
    const id = JSON.stringify([table, row]);
    gains.set(id, { table, row, gain: (gains.get(id)?.gain ?? 0) + (isAdded ? 1 : -1) });
  }
  return [...gains.values()].flatMap(({ table, row, gain }) => {
    const net = { table, key: null, transaction: null, before: gain < 0 ? row : null, after: gain > 0 ? row : null };
    return Array<Line>(Math.abs(gain)).fill({ ...net, change: nameChange(net), state: 'unchecked', live: null });
  });
}

function nameChange({ before, after }: NetChange): Line['change'] {
  if (before === null) return 'insert';
  return after === null ? 'delete' : 'update';
}

function judge({ before, after }: NetChange, live: Row | null): string {
  if (isDeepStrictEqual(live, before)) return 'missing';
  if (isDeepStrictEqual(live, after)) return 'same';
  return before === null ? 'key-reused' : 'changed-since';
}

function markChildren(schema: Schema, lines: readonly Line[]): readonly Line[] {
  const reused = new Set(
    lines
      .filter(({ change, state }) => change === 'insert' && state.endsWith('-reused'))
      .map(({ table, after }) => `${table} ${after?.['id']}`),
  );
  const isChild = ({ table, state, after }: Line): boolean =>
    ['missing', 'same', 'unchecked'].includes(state) &&
    after !== null &&
    schema.references.some((one) => one.table === table && reused.has(`${one.parent} ${after[one.column]}`));
  if (!lines.some(isChild)) return lines;
  const marked = lines.map((line) => (isChild(line) ? { ...line, state: 'parent-reused' } : line));
  return markChildren(schema, marked);
}
