import type { GlobalCluster, GlobalClustersMessage } from '@aws-sdk/client-rds';
import type { DatabaseConfig } from '../../../core/base/config/schema.ts';
import { SIDES, type Side } from '../../../core/base/side.ts';
import type { FaultPoint } from '../../../simulator/aws/faults.ts';
import { AwsError } from '../../../simulator/aws/service.ts';
import type { Rds } from '../../../simulator/aws/services/rds/rds.ts';
import { getDatabaseId } from '../databases.ts';
import type { SeedChanges } from '../seed-changes.ts';
import { seedGlobalCluster, seedReadReplica } from '../seed-databases.ts';
import { type CallByHand, createDirectReader, type DatabaseSite, type Site, type Surroundings } from './site.ts';

type Kind = DatabaseConfig['kind'];

export interface MoveByHand {
  readonly method: 'switchover' | 'failover' | 'detach';
  readonly to: Side;
  readonly accountId: string;
}

/** What the sandbox knows of a kind of database. It reads the simulator, and never the product's own table. */
interface DatabaseKind<S = Site> {
  seed(site: S, accountId: string, changes: SeedChanges): void;
  /** The calls that move the writer, as `service:Action`, each with the method that a plan must name for it. */
  readonly writerMoves: Readonly<Record<string, string>>;
  /** The calls that take away something that only a rebuild brings back. */
  readonly deletions: readonly string[];
  /** The explorer's troubles that need this kind. */
  readonly faults: readonly string[];
  /** The old writer takes writes even after a planned move, so only stopped tasks prevent two writers. */
  readonly staysWritable: boolean;
  /** Returns whether one of `writerMoves` is about this database. */
  isNamedBy(site: S, call: FaultPoint): boolean;
  /** Returns the region of the writer whose writes count. */
  findWriter(site: S): string | undefined;
  /** Returns every region whose database takes writes. */
  listWriters(site: S): readonly string[];
  findLastWriterChange(
    site: S,
  ): { readonly how: string; readonly at_ms: number; readonly replicatedUntil_ms: number } | undefined;
  /** Returns the writes that one side's database has, or undefined without a database. */
  listKeptRows(site: S, side: Side): ReturnType<Rds['rowsOf']>;
  isWriterMoving(site: S, world: Surroundings): boolean;
  /** Returns whether a database in the other region follows the writer. */
  hasFollower(site: S, world: Surroundings): boolean;
  moveByHand(site: S, move: MoveByHand, call: CallByHand): Promise<unknown>;
}

type RdsSite = DatabaseSite<'aurora-global' | 'rds-replica'>;

const IN_RDS = {
  findWriter: ({ config, services }: RdsSite) => services.rds.writerOf(getDatabaseId(config.database))?.split(':')[3],
  listWriters: ({ config, services }: RdsSite) =>
    SIDES.filter((side) => services.rds.acceptsWrites(config[side], config.database[side])).map((side) => config[side]),
  findLastWriterChange: ({ config, services }: RdsSite) =>
    services.rds.writerChanges(getDatabaseId(config.database)).at(-1),
  listKeptRows: ({ config, services }: RdsSite, side: Side) =>
    services.rds.rowsOf(config[side], config.database[side]) ?? [],
};

/** Returns an application's global cluster as it truly is, or undefined if there is none. */
export function readGlobalCluster(site: Site, world: Surroundings): GlobalCluster | undefined {
  const { database, standby } = site.config;
  if (database.kind !== 'aurora-global') return undefined;
  const input = { GlobalClusterIdentifier: database.globalCluster };
  const read = createDirectReader(world, site);
  return read<GlobalClustersMessage>(standby, site.services.rds.service, 'DescribeGlobalClusters', input)
    .GlobalClusters?.[0];
}

const AURORA_GLOBAL: DatabaseKind<DatabaseSite<'aurora-global'>> = {
  ...IN_RDS,
  seed: seedGlobalCluster,
  writerMoves: {
    'rds:SwitchoverGlobalCluster': 'switchover',
    'rds:FailoverGlobalCluster': 'failover',
    'rds:RemoveFromGlobalCluster': 'detach',
  },
  deletions: ['rds:RemoveFromGlobalCluster', 'rds:DeleteDBInstance', 'rds:DeleteDBCluster', 'rds:DeleteGlobalCluster'],
  faults: [
    'aurora-cancels',
    'aurora-hangs',
    'aurora-refuses',
    'late-failover',
    'no-instance-capacity',
    'hand:switchover',
  ],
  staysWritable: false,
  isNamedBy: ({ config }, { input }) => input['GlobalClusterIdentifier'] === config.database.globalCluster,
  findWriter: (site) => {
    const { database, standby } = site.config;
    const { rds } = site.services;
    if (rds.isMember(standby, database.standby)) return IN_RDS.findWriter(site);
    // A detached standby is in no global cluster: it takes writes beside the writer that is still shown there.
    return rds.acceptsWrites(standby, database.standby) ? standby : undefined;
  },
  isWriterMoving: (site, world) => {
    try {
      return readGlobalCluster(site, world)?.FailoverState !== undefined;
    } catch (error) {
      // A rebuild after a detach deletes the global cluster for a while.
      if (error instanceof AwsError && error.code === 'GlobalClusterNotFoundFault') return false;
      throw error;
    }
  },
  hasFollower: (site, world) => {
    const members = readGlobalCluster(site, world)?.GlobalClusterMembers ?? [];
    const writer = members.find(({ IsWriter }) => IsWriter)?.DBClusterArn;
    return writer?.split(':')[3] === AURORA_GLOBAL.findWriter(site) && members.length > 1;
  },
  moveByHand: (site, { method, to, accountId }, call) => {
    const {
      config,
      services: { rds },
    } = site;
    const arn = `arn:aws:rds:${config[to]}:${accountId}:cluster:${config.database[to]}`;
    const global = { GlobalClusterIdentifier: config.database.globalCluster };
    if (method === 'detach')
      return call(config[to], rds.service, 'RemoveFromGlobalCluster', { ...global, DbClusterIdentifier: arn });
    const input = { ...global, TargetDbClusterIdentifier: arn };
    return method === 'failover'
      ? call(config[to], rds.service, 'FailoverGlobalCluster', { ...input, AllowDataLoss: true })
      : call(AURORA_GLOBAL.findWriter(site) ?? config[to], rds.service, 'SwitchoverGlobalCluster', input);
  },
};

const RDS_REPLICA: DatabaseKind<DatabaseSite<'rds-replica'>> = {
  ...IN_RDS,
  seed: seedReadReplica,
  // A planned move and a forced one make the same call. The rule `one-writer` tells them apart.
  writerMoves: { 'rds:PromoteReadReplica': 'promotion' },
  deletions: ['rds:DeleteDBInstance'],
  faults: ['replica-backs-up', 'replica-breaks'],
  staysWritable: true,
  isNamedBy: ({ config }, { input, region }) =>
    SIDES.some((side) => config[side] === region && config.database[side] === input['DBInstanceIdentifier']),
  isWriterMoving: ({ config, services }) =>
    SIDES.some((side) => services.rds.isPromoting(config[side], config.database[side])),
  hasFollower: ({ config, services }) =>
    SIDES.some((side) => services.rds.lagOf_ms(config[side], config.database[side]) !== undefined),
  moveByHand: async ({ config, services }, { method, to }, call) => {
    if (method !== 'detach') throw new Error(`a read replica has no ${method}`);
    return call(config[to], services.rds.service, 'PromoteReadReplica', { DBInstanceIdentifier: config.database[to] });
  },
};

const NO_DATABASE: DatabaseKind = {
  seed: () => undefined,
  writerMoves: {},
  deletions: [],
  faults: [],
  staysWritable: false,
  isNamedBy: () => false,
  findWriter: () => undefined,
  listWriters: () => [],
  findLastWriterChange: () => undefined,
  listKeptRows: () => undefined,
  isWriterMoving: () => false,
  hasFollower: () => false,
  moveByHand: async () => undefined,
};

export const DATABASE_KINDS: { readonly [K in Kind]: DatabaseKind<DatabaseSite<K>> } = {
  'aurora-global': AURORA_GLOBAL,
  'rds-replica': RDS_REPLICA,
  none: NO_DATABASE,
};

export const getDatabaseKind = ({ config }: Pick<Site, 'config'>): DatabaseKind => DATABASE_KINDS[config.database.kind];

/** Returns the region in which a database replicates from the writer, or undefined if none does. */
export function findFollower(site: Site, world: Surroundings): string | undefined {
  const { config, services } = site;
  const { database } = config;
  const kind = getDatabaseKind(site);
  const writer = kind.findWriter(site);
  if (database.kind === 'none' || writer === undefined || !kind.hasFollower(site, world)) return undefined;
  const side = writer === config.home ? 'standby' : 'home';
  return services.rds.lagOf_ms(config[side], database[side]) === undefined ? undefined : config[side];
}

const WRITER_MOVES = new Map(Object.values(DATABASE_KINDS).flatMap(({ writerMoves }) => Object.entries(writerMoves)));
const DELETIONS = new Set(Object.values(DATABASE_KINDS).flatMap(({ deletions }) => deletions));

/** Returns the method by which a call moves a writer of any kind, or undefined if it moves none. */
export const findWriterMove = ({ service, action }: FaultPoint): string | undefined =>
  WRITER_MOVES.get(`${service}:${action}`);

export const isDatabaseDeletion = ({ service, action }: FaultPoint): boolean => DELETIONS.has(`${service}:${action}`);

export const findMovedApplication = <S extends Site>(applications: readonly S[], call: FaultPoint): S | undefined =>
  applications.find((site) => getDatabaseKind(site).isNamedBy(site, call));
