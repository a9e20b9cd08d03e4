import type { ApplicationConfig, DatabaseConfig } from '../../core/base/config/schema.ts';
import { MAX_SYNCED_LAG_S } from '../../core/data/rds-replica/rules.ts';

type Database = Exclude<DatabaseConfig, { kind: 'none' }>;

/** Returns the name under which the simulated RDS knows the whole database. */
export const getDatabaseId = (database: Database): string =>
  database.kind === 'aurora-global' ? database.globalCluster : `replica-${database.standby}`;

export const getSyncedBelow_ms = (database: Database): number =>
  database.kind === 'aurora-global' ? database.syncedBelow_ms : MAX_SYNCED_LAG_S * 1000;

/** Returns the application with a read replica in place of its database, under the same names. */
export function withReplica(app: ApplicationConfig): ApplicationConfig {
  if (app.database.kind === 'none') return app;
  const { home, standby, maxLoss_s, stuckAfter_minutes, syncedFor_minutes, recreate } = app.database;
  return {
    ...app,
    database: { kind: 'rds-replica', home, standby, maxLoss_s, stuckAfter_minutes, syncedFor_minutes, recreate },
  };
}

/** Like `withReplica`, but also sets `replaceStandby`, so that a reprotect can rebuild either side. */
export function withReplaceableReplica(app: ApplicationConfig): ApplicationConfig {
  const { database } = withReplica(app);
  return database.kind === 'rds-replica' ? { ...app, database: { ...database, replaceStandby: true } } : app;
}
