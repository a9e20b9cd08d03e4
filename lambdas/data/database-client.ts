import type { Act } from '../../core/aws/acts.ts';
import type { Change } from '../../core/aws/changes.ts';
import type { SnapshotObserved } from '../../core/aws/snapshots.ts';
import type {
  ClusterObserved,
  DatabaseObserved,
  GlobalClusterMembership,
  InstanceObserved,
  LagPoint,
} from '../../core/aws/topology.ts';
import type { DatabaseConfig } from '../../core/base/config/schema.ts';
import type { Observed } from '../../core/base/observed.ts';
import type { Side } from '../../core/base/side.ts';
import type { AddedInstance } from '../../core/data/added-instance.ts';
import type { DatabasePlan } from '../../core/data/database-plan.ts';
import type { DatabasePart } from '../../core/data/database-rules.ts';
import type { ConnectionSamples, DatabaseShape } from '../../core/data/shape.ts';
import type { MetricSeriesList, SeriesSelector } from '../aws/series.ts';
import type { ClientOptions } from '../base/clients.ts';

/** Answers of earlier calls, which may stand in for one that RDS is too busy to give. */
export interface CallCache {
  callOrUseLast<T>(key: string, call: () => Promise<T>): Promise<T>;
}

/** What the clients of many applications share, so that one call answers for all. */
export type DatabaseBatches = Map<string, unknown>;

export interface DatabaseObserveOptions {
  /** Left out: the lag is not read. */
  readonly now_ms?: number | undefined;
  readonly lagTimeout_ms?: number | undefined;
  /** Left out: home is not asked. */
  readonly home?: ClientOptions | undefined;
  /** Left out: the old writer's region is not asked how much it has sent. */
  readonly oldWriter?: ClientOptions | undefined;
}

/** Why the standby does not follow, and the next action. */
interface ReplicationFault {
  readonly says: string;
  readonly fix: string;
  /** It has caught up since the watch's read before, and fell behind again. */
  readonly isNew?: true;
}

/** One application's database in AWS. An observation is undefined if the kind has nothing to observe. */
export interface DatabaseClient {
  /** Observes it through the standby's endpoints. */
  observe(
    clientOptions: ClientOptions,
    options?: DatabaseObserveOptions,
  ): Promise<Observed<DatabaseObserved> | undefined>;
  /** The same while an accepted move is polled, with as few calls as possible. */
  pollMove(
    clientOptions: ClientOptions,
    responseCache: CallCache | undefined,
  ): Promise<Observed<DatabaseObserved> | undefined>;
  observeMembers(region: string, clientOptions: ClientOptions): Promise<GlobalClusterMembership | undefined>;
  observePart(part: DatabasePart, clientOptions: ClientOptions): Promise<ClusterObserved>;
  /** The standby's. */
  observeLag(clientOptions: ClientOptions, now_ms: number): Promise<Observed<LagPoint>>;
  /** The call that cannot be undone. `readShape` returns how home's part was set up, if the ledger has that. */
  promote(
    plan: DatabasePlan,
    clientOptions: ClientOptions,
    readShape?: () => Promise<DatabaseShape | undefined>,
  ): Promise<void>;
  /** Reads a change's present value in the form in which it was recorded. Undefined if it is not the database's. */
  readBack(change: Change, clientOptions: ClientOptions): Promise<unknown> | undefined;
  /** For the watch: whether the standby has stopped following, and its metrics, which are read with the stores'. */
  findReplicationFault(clientOptions: ClientOptions): Promise<ReplicationFault | undefined>;
  readonly lagMetrics: readonly {
    readonly selectors: readonly SeriesSelector[];
    evaluate(
      metricSeries: readonly MetricSeriesList[],
      clientOptions: ClientOptions,
    ): ReplicationFault | undefined | Promise<ReplicationFault | undefined>;
  }[];
}

/** Creates and deletes the instance of `database.addInstance`. It never modifies one. */
export interface AddedInstanceClient {
  /** The standby's. */
  observeCluster(): Promise<ClusterObserved>;
  /** Returns false if an instance of the region has that name already. */
  tryCreate(instance: AddedInstance, cluster: ClusterObserved, operation: string): Promise<boolean>;
  delete(id: string): Promise<void>;
}

/** Home's part, with everything that deleting it and creating it again need to know. */
export interface ClusterDetails {
  readonly arn: string;
  /** RDS's own id. A new one with the same name has a different one. */
  readonly id: string;
  readonly status: string;
  /** The global cluster that it says it is in, or the instance that it follows. */
  readonly memberOf: string | undefined;
  /** Its read replicas beside the standby. */
  readonly otherReplicas?: readonly string[] | undefined;
  /** An instance outside Aurora has the tag that names the writer as its successor. */
  readonly isTaggedAsStale?: boolean;
  readonly hasDeletionProtection: boolean;
  readonly hasManagedPassword?: boolean;
  /** Whether the parameter group of an instance outside Aurora is in effect, as `ParameterApplyStatus` says it. */
  readonly parameterStatus?: string | undefined;
  readonly encrypted: boolean;
  readonly instances: readonly InstanceObserved[];
  readonly shape: DatabaseShape;
}

/** A call that a step records as `act` before it applies it. */
export interface RebuildCall {
  readonly act: Act;
  apply(): Promise<unknown>;
}

export type RebuildDecision =
  | { readonly do: 'change'; readonly changes: readonly { readonly act: Act; readonly action: RebuildCall }[] }
  | { readonly do: 'wait'; readonly why: string; readonly every_s?: number }
  | { readonly do: 'pause'; readonly why: string };

export const toChangeDecision = (act: Act, apply: RebuildCall['apply']): RebuildDecision => ({
  do: 'change',
  changes: [{ act, action: { act, apply } }],
});

/** The database as the writer's region sees it. */
export type ActiveDatabase = DatabaseObserved & { readonly writer: ClusterObserved };

/**
 * Keeps, deletes and creates home's part. The steps hold the guards and the approval, and each has rights for its own
 * calls only. A `plan` method calls nothing, and returns undefined when nothing is left to do.
 */
export interface RebuildClient {
  readonly homeDatabaseName: string;
  /** Returns undefined if there is none. */
  observeHome(): Promise<ClusterDetails | undefined>;
  observeWriter(): Promise<ClusterObserved>;
  observeConnections(since_ms: number, now_ms: number): Promise<ConnectionSamples>;
  /** Returns the snapshot with this name, of any database. Undefined if there is none. */
  observeSnapshot(id: string): Promise<SnapshotObserved | undefined>;
  /** Returns `KeyState` as KMS gives it, or undefined if the snapshot has no key. */
  observeKeyState(snapshot: SnapshotObserved | undefined): Promise<string | undefined>;
  takeSnapshot(id: string, operation: string): Promise<void>;
  /**
   * Returns why home's part could not be deleted whole, or created again, with the next action. `deployedConfig` is what the
   * roles were made for.
   */
  findRebuildBlocker(
    home: ClusterDetails,
    engineVersion: string,
    deployedConfig: DatabaseConfig | undefined,
  ): Promise<string | undefined>;
  /** Returns the next calls that delete it, in AWS's order. */
  listNextDeletionCalls(home: ClusterDetails): readonly RebuildCall[];
  /** Removes what is left after the deletion. */
  planCleanUp(activeDatabase: ActiveDatabase): RebuildDecision | undefined;
  /** Lets the writer have a follower. */
  planReplicationSource(activeDatabase: ActiveDatabase): RebuildDecision | undefined;
  /** Creates the follower. Without a `shape`, it only waits for one that exists. */
  planFollowerCreation(
    activeDatabase: ActiveDatabase,
    home: ClusterDetails | undefined,
    shape: DatabaseShape | undefined,
    /** Requests the operation again. */
    command: string,
  ): RebuildDecision | undefined;
  /** Returns a shape that its creation alone gives the follower. Its `left` names what else `created` lacks. */
  readonly leaveModifications?: (shape: DatabaseShape, created: DatabaseShape | undefined) => DatabaseShape;
  /** AWS's own snapshots of an old writer. Null if it takes none. */
  readonly getRescueClient: ((side: Side) => RescueSnapshotClient) | null;
}

export interface RescueSnapshotClient {
  readonly cluster: string;
  readonly searchWindow_days: number;
  list(): Promise<readonly SnapshotObserved[]>;
  /** Copies a snapshot to one that does not expire, tagged with the operation. */
  copySnapshot(id: string, copyName: string, operation: string): Promise<void>;
}
