import { findDatabasesNamedAfter } from './database.ts';
import type { ApplicationDraft } from './draft.ts';
import { listWordRuns, toNameStem } from './names.ts';
import type { DiscoverySources } from './write.ts';

/** Returns the id of an unreplicated database in home that is named after the application, unless a replicated one is. */
export function findDatabaseWithoutStandby(
  { name, database }: ApplicationDraft,
  { inventory, failedReads }: DiscoverySources,
): string | undefined {
  if (database.kind === 'known')
    return database.value.standby.kind === 'absent' ? database.value.globalCluster : undefined;
  if (failedReads.some(({ action }) => action.startsWith('rds:'))) return undefined;
  if (findDatabasesNamedAfter([name], inventory).length > 0) return undefined;
  const { databaseClusters, unmovedResources } = inventory.home;
  const replicatedIds = new Set(
    inventory.standby.databaseClusters.items.flatMap(({ globalCluster }) => globalCluster ?? []),
  );
  return [
    ...databaseClusters.items.filter(({ globalCluster = '' }) => !replicatedIds.has(globalCluster)).map(({ id }) => id),
    ...unmovedResources.items.filter(({ kind }) => kind === 'aws_db_instance').map((instance) => instance.name),
  ].find((id) => listWordRuns(id).includes(toNameStem(name, [])));
}
