import { ComparisonError } from './errors.ts';
import type { Session } from './session.ts';

/** How an index or a foreign key compares one column. All but `name` are SQL, which the server has quoted. */
export interface KeyColumn {
  readonly name: string;
  /** The column's base type, without domain checks or a length limit, so that a cast never rejects or truncates. */
  readonly type: string;
  readonly operator: string;
  readonly collate: string;
}

export interface ForeignKey {
  /** The `id` of the referenced table. */
  readonly parent: string;
  readonly columns: readonly (KeyColumn & { readonly childName: string; readonly childType: string })[];
  /** The OIDs of the tables and partitions on each side. A foreign key can be declared on, or point to, one partition. */
  readonly childOids: readonly string[];
  readonly parentOids: readonly string[];
}

export interface Table {
  /** The quoted name, for SQL. */
  readonly id: string;
  /** The unquoted name, for people. */
  readonly name: string;
  readonly isPartitioned: boolean;
  /** The table itself and its partitions. */
  readonly parts: readonly {
    readonly oid: string;
    readonly name: string;
    readonly isUnlogged: boolean;
    readonly isForeign: boolean;
  }[];
  readonly columns: readonly { readonly name: string; readonly type: string }[];
  readonly uniqueIndexes: readonly { readonly isPrimary: boolean; readonly columns: readonly KeyColumn[] }[];
  readonly foreignKeys: readonly ForeignKey[];
}

export type Tables = ReadonlyMap<string, Table>;

const renderOids = (oid: string): string => `array(
  with recursive tree(oid) as (select ${oid} union all
    select inhrelid from tree join pg_inherits on inhparent = tree.oid join pg_class child on child.oid = inhrelid where child.relispartition)
  select oid from tree)`;

const renderBaseType = (oid: string): string => `(
  with recursive chain as (select oid, typbasetype from pg_type where oid = ${oid}
    union all select t.oid, t.typbasetype from chain join pg_type t on t.oid = chain.typbasetype)
  select format_type(oid, -1) from chain where typbasetype = 0)`;

/**
 * Renders SQL for a KeyColumn. The operator is schema-qualified, because otherwise an extension's type, such as citext,
 * would be compared as text, and its index would not be used.
 */
const renderKeyColumn = (operator: string, collation: string): string => `
  'name', a.attname, 'type', ${renderBaseType('a.atttypid')},
  'operator', (select format('operator(%s.%s)', oprnamespace::regnamespace, oprname) from pg_operator where oid = ${operator}),
  'collate', coalesce((select format('collate %s.%I', collnamespace::regnamespace, collname) from pg_collation where oid = ${collation}), '')`;

/** Renders SQL for a table's quoted name. Always quotes, because the quoting of `%I` varies with the server's version. */
const renderId = (oid: string): string => `(
  select format('"%s"."%s"', replace(s.nspname, '"', '""'), replace(r.relname, '"', '""'))
  from pg_class r join pg_namespace s on s.oid = r.relnamespace where r.oid = ${oid})`;

/** SQL for the equality operator of an index column. In a B-tree operator class, that is strategy 3. */
const INDEX_OPERATOR = `coalesce(
  (select conexclop[place + 1] from pg_constraint where conrelid = c.oid and conindid = i.indexrelid and conexclop is not null),
  (select amopopr from pg_opclass o join pg_amop on amopfamily = opcfamily and amoplefttype = opcintype and amoprighttype = opcintype
   where o.oid = i.indclass[place] and amopstrategy = 3))`;

const TABLES_SQL = `
  select json_build_object(
    'id', ${renderId('c.oid')}, 'name', n.nspname || '.' || c.relname, 'isPartitioned', c.relkind = 'p',
    'parts', array(
      select json_build_object('oid', p.oid, 'name', s.nspname || '.' || p.relname,
        'isUnlogged', p.relpersistence = 'u' and p.relkind = 'r', 'isForeign', p.relkind = 'f')
      from pg_class p join pg_namespace s on s.oid = p.relnamespace where p.oid = any(${renderOids('c.oid')})),
    'columns', array(
      select json_build_object('name', attname, 'type', format_type(atttypid, atttypmod))
      from pg_attribute where attrelid = c.oid and attnum > 0 and not attisdropped order by attnum),
    'uniqueIndexes', array(
      select json_build_object('isPrimary', i.indisprimary, 'columns', array(
        select json_build_object(${renderKeyColumn(INDEX_OPERATOR, 'i.indcollation[place]')})
        from generate_series(0, i.indnkeyatts - 1) place join pg_attribute a on a.attrelid = c.oid and a.attnum = i.indkey[place]
        order by place))
      from pg_index i where i.indrelid = c.oid and i.indisunique and i.indisvalid and i.indpred is null and i.indexprs is null
      order by i.indisprimary desc),
    'foreignKeys', array(
      select json_build_object('parent', ${renderId('coalesce(pg_partition_root(f.confrelid)::oid, f.confrelid)')},
        'childOids', ${renderOids('f.conrelid')}, 'parentOids', ${renderOids('f.confrelid')}, 'columns', array(
        select json_build_object(${renderKeyColumn('k.equality', 'a.attcollation')},
          'childName', b.attname, 'childType', ${renderBaseType('b.atttypid')})
        from unnest(f.confkey, f.conkey, f.conpfeqop) k(parent, child, equality)
        join pg_attribute a on a.attrelid = f.confrelid and a.attnum = k.parent
        join pg_attribute b on b.attrelid = f.conrelid and b.attnum = k.child))
      from pg_constraint f where f.contype = 'f' and f.conparentid = 0 and f.conrelid = any(${renderOids('c.oid')})))
  from pg_class c join pg_namespace n on n.oid = c.relnamespace
  where c.relkind in ('r', 'p') and not c.relispartition and n.nspname !~ '^pg_' and n.nspname <> 'information_schema'
    and ($1::text[] is null or n.nspname || '.' || c.relname = any($1))
  order by n.nspname, c.relname`;

/** Reads the named tables, or all tables, from the catalog without locking them. The result is keyed by `id`. */
export async function readTables(session: Session, names?: readonly string[]): Promise<Tables> {
  const rows = await session.read((query) => query<[Table]>(TABLES_SQL, [names]));
  return new Map(rows.map(([table]) => [table.id, table]));
}

/** Returns the columns of the primary key, or none. */
export const listKeyNames = (table: Table): readonly string[] =>
  table.uniqueIndexes.find(({ isPrimary }) => isPrimary)?.columns.map(({ name }) => name) ?? [];

export const listColumnNames = (table: Table): readonly string[] => table.columns.map(({ name }) => name);

/** Returns a unique index on just these columns, in their order, or undefined if the table has none. */
export const findIndex = (table: Table, names: readonly string[]): readonly KeyColumn[] | undefined =>
  table.uniqueIndexes
    .find(
      ({ columns }) =>
        columns.length === names.length && names.every((name) => columns.some((column) => column.name === name)),
    )
    ?.columns.toSorted((a, b) => names.indexOf(a.name) - names.indexOf(b.name));

export interface Server {
  /** Identifies the database by start time, port and name. The system identifier is no use: restored copies share it. */
  readonly identity: string;
  /** The first transaction id that this database has not reached yet, as a 64-bit value. */
  readonly nextTransaction: bigint;
  readonly isReplica: boolean;
}

const MIN_VERSION = 12;

export async function readServer(session: Session): Promise<Server> {
  const [[identity, next, version, isReplica] = ['', '0', 0, false]] = await session.read((query) =>
    query<[string, string, number, boolean]>(`
      select concat_ws(' ', pg_postmaster_start_time(), current_setting('port'), current_database()),
        txid_snapshot_xmax(txid_current_snapshot()), current_setting('server_version_num')::int / 10000, pg_is_in_recovery()`),
  );
  if (version < MIN_VERSION)
    throw new ComparisonError(
      `${session.flag} runs PostgreSQL ${version}`,
      `The comparison needs PostgreSQL ${MIN_VERSION} or later.`,
    );
  return { identity, nextTransaction: BigInt(next), isReplica };
}
