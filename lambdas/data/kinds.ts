import { dispatchByKind, type HandlersByKind } from '../../core/base/by-kind.ts';
import type { ApplicationConfig, DatabaseConfig } from '../../core/base/config/schema.ts';
import type { AppRegions } from '../../core/data/database-rules.ts';
import type { ClientOptions } from '../base/clients.ts';
import { createAddedInstanceClient } from './aurora-global/added-instance.ts';
import { createAuroraClient } from './aurora-global/client.ts';
import { createAuroraRebuildClient } from './aurora-global/rebuild.ts';
import type { AddedInstanceClient, DatabaseBatches, DatabaseClient, RebuildClient } from './database-client.ts';
import { NO_DATABASE_CLIENT } from './none/client.ts';
import { createReplicaClient } from './rds-replica/client.ts';
import { createReplicaRebuildClient } from './rds-replica/rebuild.ts';

const DATABASE_CLIENTS: HandlersByKind<
  DatabaseConfig,
  'kind',
  DatabaseClient,
  [AppRegions, DatabaseBatches | undefined]
> = {
  'aurora-global': createAuroraClient,
  'rds-replica': createReplicaClient,
  none: () => NO_DATABASE_CLIENT,
};

/** Separate from `DATABASE_CLIENTS`, so that a read-only bundle contains no code that deletes databases. */
const REBUILD_CLIENTS: HandlersByKind<DatabaseConfig, 'kind', RebuildClient | null, [AppRegions, ClientOptions]> = {
  'aurora-global': createAuroraRebuildClient,
  'rds-replica': createReplicaRebuildClient,
  none: () => null,
};

const ADDED_INSTANCE_CLIENTS: HandlersByKind<
  DatabaseConfig,
  'kind',
  AddedInstanceClient | null,
  [AppRegions, ClientOptions]
> = {
  'aurora-global': createAddedInstanceClient,
  'rds-replica': () => null,
  none: () => null,
};

export const getDatabaseClient = (app: ApplicationConfig, batches?: DatabaseBatches): DatabaseClient =>
  dispatchByKind(DATABASE_CLIENTS, 'kind', app.database, app, batches);

/** Returns the client that rebuilds the database in `app.home`. From a step, pass `configuredApp` and not `app`. */
export const getRebuildClient = (app: ApplicationConfig, clientOptions: ClientOptions): RebuildClient | null =>
  dispatchByKind(REBUILD_CLIENTS, 'kind', app.database, app, clientOptions);

/** Returns the client for `database.addInstance`. Pass `app` as configured, never with home and standby swapped. */
export const getAddedInstanceClient = (app: ApplicationConfig, options: ClientOptions): AddedInstanceClient | null =>
  dispatchByKind(ADDED_INSTANCE_CLIENTS, 'kind', app.database, app, options);
