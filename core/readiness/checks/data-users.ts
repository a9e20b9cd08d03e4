/** Finds the functions whose variables name an application's data. */

import { listHostNames } from '../../aws/data-endpoints.ts';
import { listTableNames } from '../../aws/table-names.ts';
import { SIDES, type Side } from '../../base/side.ts';
import { type CheckContext, ignoreAbsent } from '../../checks/check.ts';
import { listGuardedTables } from '../../plan/one-writer.ts';
import { findDatabase, HOST_PATTERN, isMovedBy } from './database-hosts.ts';
import { readTable } from './tables.ts';

export interface DataUser {
  readonly name: string;
  readonly namesTable: boolean;
  /** The sides whose database it names. The global endpoint follows the writer, so it belongs to neither. */
  readonly databaseSides: readonly Side[];
}

interface NamedFunction {
  readonly name: string;
  readonly environment: readonly { readonly name: string; readonly value: string }[];
}

/** Returns the tables that lose updates if both regions write. A strongly consistent table loses none. */
export async function readGuardedTables({ app, read }: CheckContext): Promise<readonly string[]> {
  const names = listGuardedTables(app);
  const tables = await Promise.all(names.map((name) => readTable(read, app.standby, name)));
  return names.filter((_, index) => tables[index]?.Table.MultiRegionConsistency !== 'STRONG');
}

async function findDatabaseSide(context: CheckContext, host: string): Promise<Side | undefined> {
  const { app } = context;
  const match = HOST_PATTERN.exec(host);
  const side = SIDES.find((one) => app[one] === match?.[3]);
  if (match === null || side === undefined) return undefined;

  // A failback deletes home's instance for a while, and its name still leads there afterwards.
  const [, id = '', form] = match;
  if (form === undefined && isMovedBy(app, { region: app[side], id })) return side;

  const database = await ignoreAbsent(findDatabase(context, match, side));
  if (database === undefined || database === 'read-only') return undefined;
  // A further read replica takes no writes, so its source does not count.
  return isMovedBy(app, { region: database.region, id: database.id }) ? side : undefined;
}

/** Returns the function with the data that it names, or nothing if it names none. */
export async function readDataUse(
  context: CheckContext,
  { name, environment }: NamedFunction,
  tables: readonly string[],
): Promise<readonly DataUser[]> {
  const words = environment.flatMap((one) => listTableNames(one.name, one.value));
  const namesTable = tables.some((table) => words.includes(table));

  const hosts = environment.flatMap(({ value }) => listHostNames(value));
  const sides = await Promise.all(hosts.map((host) => findDatabaseSide(context, host)));
  const databaseSides = SIDES.filter((side) => sides.includes(side));
  return namesTable || databaseSides.length > 0 ? [{ name, namesTable, databaseSides }] : [];
}
