import { escapeIdentifier } from 'pg';
import { findColumn, listColumnNames } from '../catalog.ts';
import type { Version } from '../changes.ts';
import type { Engine, Survey } from '../engine.ts';
import type { Copy, Location, Values } from '../rows.ts';
import { awaitBoth, type Session } from '../session.ts';
import {
  type PostgresForeignKey,
  type PostgresTable,
  type PostgresUniqueKey,
  readTables,
  readUniqueKeys,
} from './catalog.ts';
import { findUnequalRows } from './hashes.ts';
import { findLateTable, selectEvidence } from './late-base.ts';
import {
  readByKey,
  readByLocation,
  renderLocation,
  renderLookup,
  renderMatch,
  renderSource,
  renderText,
  selectForEach,
} from './rows.ts';
import { listOmissions, readInventory, readServer } from './server.ts';
import { createSession } from './session.ts';

export const postgres: Engine<Copy<PostgresTable>, PostgresUniqueKey> = {
  urlRules: {
    product: 'PostgreSQL',
    scheme: 'postgresql',
    defaultPort: 5432,
    // The same as in psql.
    variables: {
      host: 'PGHOST',
      port: 'PGPORT',
      dbname: 'PGDATABASE',
      user: 'PGUSER',
      password: 'PGPASSWORD',
      sslmode: 'PGSSLMODE',
      sslrootcert: 'PGSSLROOTCERT',
      sslcert: 'PGSSLCERT',
      sslkey: 'PGSSLKEY',
      options: 'PGOPTIONS',
      application_name: 'PGAPPNAME',
      connect_timeout: 'PGCONNECT_TIMEOUT',
    },
    sslModes: ['verify-full', 'verify-ca', 'require', 'prefer', 'allow', 'disable'],
    passwordPlace: 'PGPASSWORD or ~/.pgpass',
  },
  tableNameForm: 'SCHEMA.NAME',
  listNotes: (reasons) =>
    reasons.some((why) => /permission denied|row-level security/.test(why))
      ? ["The user needs the role pg_read_all_data. Row security needs BYPASSRLS, or the table's owner."]
      : [],
  createSession,
  readServer,
  surveyCopies,
  readTables,
  readUniqueKeys,
  readHolders,
  includesIndex: ({ terms }, index) =>
    index.every(({ name, operator, collate }) =>
      terms.some(
        (term) =>
          [name, escapeIdentifier(name)].includes(term.sql) && term.operator === operator && term.collate === collate,
      ),
    ),
  async findVersions(old, base, maxRows) {
    const { added, removed } = await findUnequalRows(old, base, maxRows);
    if (Math.max(added.length, removed.length) > maxRows) return undefined;
    return await awaitBoth(readVersions(old, added), readVersions(base, removed));
  },
  readAt: ({ query, table }, names, locations) => readByLocation(query, table, names.map(renderText), locations),
  readByKey: ({ query, table }, names, index, keys) => readByKey(query, table, names.map(renderText), index, keys),
  locateByKey: async ({ query, table }, index, keys) =>
    (await readByKey<[Location]>(query, table, [renderLocation('t')], index, keys)).map((row) => row?.[0]),
  locateParents: async ({ query, table }, parent, key, locations) =>
    (await readByLocation<[Location | null]>(query, table, [renderParentLocation(parent, key)], locations)).map(
      ([location]) => location ?? undefined,
    ),
};

async function surveyCopies(oldSession: Session, baseSession: Session): Promise<Survey<PostgresTable>> {
  const [old, base] = await awaitBoth(readInventory(oldSession), readInventory(baseSession));
  const next = { old: BigInt(old.nextTransaction), base: BigInt(base.nextTransaction) };
  return {
    omissions: listOmissions([old, base]),
    findLateBase(compared, baseTables) {
      const table = findLateTable(selectEvidence(compared, baseTables, old, base), baseTables, next);
      return table === undefined
        ? undefined
        : { isCertain: true, evidence: `in ${table}, it has a write that --old never had` };
    },
  };
}

/** Reads the transaction id and size of the row at each location. The result is sorted by transaction id. */
async function readVersions(
  copy: Copy<PostgresTable> | undefined,
  locations: readonly Location[],
): Promise<readonly Version[]> {
  if (copy === undefined) return [];
  const texts = listColumnNames(copy.table).map(renderText);
  const expressions = ['t.xmin::text::oid', `pg_column_size(array[${texts.join()}]::text[])`];
  const rows = await readByLocation<[number, number]>(copy.query, copy.table, expressions, locations);
  return rows
    .map(([transaction, size_bytes], place) => ({ location: locations[place] as Location, transaction, size_bytes }))
    .sort((a, b) => a.transaction - b.transaction);
}

function renderParentLocation(parent: PostgresTable, { columns, parentOids }: PostgresForeignKey): string {
  const matches = columns.map((column) =>
    renderMatch('p', column, `t.${escapeIdentifier(column.childName)}::${column.childType}`),
  );
  return `(select ${renderLocation('p')} from ${renderSource(parent)} p
    where p.tableoid = any('{${parentOids.join()}}'::oid[]) and ${matches.join(' and ')} limit 1)`;
}

/** Reads the row of production with which each input would collide in the index. An input has the key's `columnNames`. */
async function readHolders(
  { query, table: live }: Copy<PostgresTable>,
  names: readonly string[],
  { terms, predicate, columnNames, areNullsEqual }: PostgresUniqueKey,
  inputs: readonly Values[],
): Promise<readonly (Values | undefined)[]> {
  const columns = columnNames
    .flatMap((name) => findColumn(live, name) ?? [])
    .map(({ name, baseType, collate }, place) => `k.v${place}::${baseType} ${collate} as ${escapeIdentifier(name)}`);
  const lostRow = `(select ${columns.join()}) lost`;

  const nullTests = terms.map(({ sql }) => `num_nulls(${sql})`);
  const nullMasks = await selectForEach<[string]>(
    query,
    `select concat(${nullTests.join()}) from ${lostRow} where ${predicate}`,
    inputs,
  );

  const holders: (Values | undefined)[] = [];
  // An index serves `is not distinct from` only with a literal null, so each combination of nulls gets its own query.
  for (const mask of new Set(nullMasks.map((row) => row?.[0]))) {
    if (mask === undefined || (mask.includes('1') && !areNullsEqual)) continue;
    const matches = terms.map(({ sql, cast, operator, collate }, place) =>
      mask[place] === '1'
        ? `(${sql}) is not distinct from null`
        : `(${sql})${cast} ${operator} (select ${sql} from ${lostRow}) ${collate}`,
    );
    const lookup = renderLookup(live, names.map(renderText), [...matches, `(${predicate})`].join(' and '));

    const group = [...inputs.entries()].filter(([place]) => nullMasks[place]?.[0] === mask);
    const found = await selectForEach<Values>(
      query,
      lookup,
      group.map(([, input]) => input),
    );
    for (const [turn, [place]] of group.entries()) holders[place] = found[turn];
  }
  return holders;
}
