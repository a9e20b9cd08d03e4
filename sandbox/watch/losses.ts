import type { StoreConfig } from '../../core/base/config/data.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { listStoresOfKind } from '../../core/data/stores.ts';
import { failCalls } from '../world/api-faults.ts';
import type { RunningApplication } from '../world/applications.ts';
import { getDatabaseId } from '../world/databases.ts';
import { ACCOUNT, type World } from '../world/world.ts';

/** A permanent failure in the home region, for testing the watch. */
export interface Loss {
  readonly name: string;
  readonly says: string;
  /** Returns whether this failure can happen to the application. If omitted, it can happen to all. */
  readonly fits?: (app: ApplicationConfig) => boolean;
  readonly begin: (world: World, running: RunningApplication) => void;
}

const hasDatabase = ({ database }: ApplicationConfig): boolean => database.kind !== 'none';
const has =
  (kind: StoreConfig['kind']) =>
  (app: ApplicationConfig): boolean =>
    listStoresOfKind(app, kind).length > 0;

/** Returns the failures that can happen to an application. */
export const lossesOf = (app: ApplicationConfig): readonly Loss[] => LOSSES.filter(({ fits }) => fits?.(app) ?? true);

export const LOSSES: readonly Loss[] = [
  {
    name: 'region-lost',
    says: 'nothing in home answers',
    begin: (world, { config }) => world.lose(config.home),
  },
  {
    name: 'front-door-silent',
    says: 'the load balancer does not answer; its database and the APIs do',
    begin: (world, running) => setAddresses(world, running, 'hang'),
  },
  {
    name: 'front-door-503',
    says: 'the application answers 503 to everybody',
    begin: (_, { fail, config }) => fail(config.home, { status: 503 }),
  },
  {
    name: 'database-stopped',
    says: 'the database cluster is stopped, but the application reports that it is healthy',
    fits: hasDatabase,
    begin: (_, { config, services }) => {
      if (config.database.kind === 'none') throw new Error('it has no database');
      services.rds.setStatus(config.home, config.database.home, 'stopped');
    },
  },
  {
    name: 'apis-dead',
    says: 'users are served, and every API of home answers 503',
    begin: (world, { config }) => {
      failCalls(world, { region: config.home, how: '503' }, 'loss');
    },
  },
  {
    name: 'half-fails',
    says: 'a slow burn: half of the requests get 500',
    begin: (_, { fail, config }) => fail(config.home, { status: 500, share: 0.5 }),
  },
  {
    name: 'database-behind',
    says: 'the standby’s database falls an hour behind',
    fits: hasDatabase,
    begin: (_, { config: { database }, services }) => {
      if (database.kind !== 'none') services.rds.setLag_ms(getDatabaseId(database), 3_600_000);
    },
  },
  {
    name: 'database-detached',
    says: 'the standby’s cluster was taken out of the global cluster',
    fits: ({ database }) => database.kind === 'aurora-global',
    begin: (world, { config: { database, standby }, services }) => {
      if (database.kind !== 'aurora-global') return;
      const call = { clock: world.clock, random: world.random, accountId: ACCOUNT, region: standby };
      services.rds.service.operations['RemoveFromGlobalCluster']?.(
        {
          GlobalClusterIdentifier: database.globalCluster,
          DbClusterIdentifier: `arn:aws:rds:${standby}:${ACCOUNT}:cluster:${database.standby}`,
        },
        { ...call, caller: { name: 'person', region: standby } },
      );
    },
  },
  {
    name: 'table-behind',
    says: 'DynamoDB no longer copies a table to the standby',
    fits: has('dynamodb-table'),
    begin: (world) => world.environment.fix('dynamodb.copy', Number.POSITIVE_INFINITY),
  },
  {
    name: 'bucket-behind',
    says: 'S3 no longer copies a bucket to the standby',
    fits: has('s3-bucket'),
    begin: (world) => world.environment.fix('s3.copy', Number.POSITIVE_INFINITY),
  },
];

/** A fault that is over before a person could react to it. */
interface Blip {
  readonly name: string;
  readonly says: string;
  readonly low_s: number;
  readonly high_s: number;
  /** Returns what ends it. */
  readonly begin: (world: World, running: RunningApplication) => () => void;
}

export const BLIPS: readonly Blip[] = [
  {
    name: 'lag-peak',
    says: 'the standby’s database falls behind and catches up',
    low_s: 30,
    high_s: 290,
    begin: (_, { config: { database }, services }) => {
      if (database.kind === 'none') return () => undefined;
      services.rds.setLag_ms(getDatabaseId(database), 3_600_000);
      return () => services.rds.setLag_ms(getDatabaseId(database), USUAL_LAG_MS);
    },
  },
  {
    name: 'burst',
    says: 'no packet reaches home',
    low_s: 2,
    high_s: 40,
    begin: (world, running) => {
      setAddresses(world, running, 'hang');
      const end = failCalls(world, { region: running.config.home, how: 'hang' }, 'blip');
      return () => {
        end();
        setAddresses(world, running, undefined);
      };
    },
  },
  {
    name: 'balancer-node',
    says: 'a node of the load balancer fails over',
    low_s: 10,
    high_s: 40,
    begin: (world, running) => {
      setAddresses(world, running, 'hang');
      return () => setAddresses(world, running, undefined);
    },
  },
  {
    name: 'throttled',
    says: 'home’s APIs throttle',
    low_s: 30,
    high_s: 600,
    begin: (world, { config }) => failCalls(world, { region: config.home, how: 'throttle' }, 'blip'),
  },
  {
    name: 'resolver',
    says: 'a resolver does not answer',
    low_s: 2,
    high_s: 300,
    begin: (world, { config }) => {
      const [resolver = ''] = config.verify.resolvers;
      world.network.faults.setHost(resolver, 'hang');
      return () => world.network.faults.setHost(resolver, undefined);
    },
  },
];

/**
 * A network partition between Muster and home that lasts long enough for an alert. It is played only for armed
 * applications, which must not move because of it.
 */
export const BROKEN_PATH: Blip = {
  name: 'broken-path',
  says: 'the standby cannot reach home, and users can',
  low_s: 43,
  high_s: 95,
  begin: breakPath,
};

/**
 * Blocks all of Muster's traffic to home. Users and Route 53's checkers still get through. Returns a function that ends
 * the fault.
 */
export function breakPath(world: World, { entrances, config: { home } }: RunningApplication): () => void {
  const addresses = entrances.flatMap(({ application }) => application.addressesOf(home));
  for (const address of addresses) world.network.faults.setPathBroken(address, true);
  const end = failCalls(world, { region: home, how: 'hang' }, 'path');
  return () => {
    end();
    for (const address of addresses) world.network.faults.setPathBroken(address, false);
  };
}

const USUAL_LAG_MS = 200;

function setAddresses(world: World, { entrances, config }: RunningApplication, fault: 'hang' | undefined): void {
  for (const { application } of entrances)
    for (const address of application.addressesOf(config.home)) world.network.faults.setHost(address, fault);
}
