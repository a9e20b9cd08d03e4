import type { ApplicationConfig, ServiceConfig } from '../../core/base/config/schema.ts';
import type { Side } from '../../core/base/side.ts';
import { isWorkerService } from '../../core/plan/capacity/capacity-calls.ts';
import type { ClientOptions } from '../base/clients.ts';
import type { CapacityClient } from '../compute/capacity.ts';
import type { ComputeBatches } from '../compute/client.ts';
import { getComputeClient } from '../compute/kinds.ts';
import type { DatabaseClient } from '../data/database-client.ts';
import { getDatabaseClient } from '../data/kinds.ts';
import type { WaitForRoute53 } from './route-53-pacer.ts';

/** The clients that `observe` needs for an application. */
export interface ObservationClients {
  readonly getDatabaseClient: (app: ApplicationConfig) => DatabaseClient;
  readonly getCapacityClient: (
    region: string,
    side: Side,
    clientOptions: ClientOptions,
  ) => Pick<CapacityClient, 'observe' | 'observeCount' | 'listScheduledActions'>;
  /** Paces Route 53 calls. Set only by the watch, which reads all applications at once and keeps no user waiting. */
  readonly waitForRoute53?: WaitForRoute53;
}

/**
 * Returns clients that batch the calls of many applications. They skip scaling bounds and load balancers, which a
 * one-line status does not show. With the scope `left`, a worker that is still stopping counts as running. That costs
 * an extra call for each worker that is switched off.
 */
export function createFleetClients(workerScope: 'count' | 'left' = 'count'): ObservationClients {
  const databaseBatches = new Map<string, unknown>();
  const computeBatches = new Map<string, ComputeBatches>();
  const getOrCreate = <T>(cache: Map<string, T>, key: string, create: () => T): T => {
    const value = cache.get(key) ?? create();
    cache.set(key, value);
    return value;
  };
  const toBatchKey = (region: string, { account, timeout_ms }: ClientOptions): string =>
    `${region} ${account?.id ?? 'own'} ${timeout_ms}`;
  return {
    getDatabaseClient: (app) => getDatabaseClient(app, databaseBatches),
    getCapacityClient: (region, side, clientOptions) => {
      const batches = getOrCreate(computeBatches, toBatchKey(region, clientOptions), (): ComputeBatches => new Map());
      const observe = (service: ServiceConfig) =>
        getComputeClient(service, region, side, clientOptions).observeInBatch(
          batches,
          isWorkerService(service) ? workerScope : 'count',
        );
      return { listScheduledActions: () => Promise.resolve([]), observe, observeCount: observe };
    },
  };
}
