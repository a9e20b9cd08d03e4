import type { Observed, Unobserved } from '../base/observed.ts';
import type { Dials } from './dials.ts';
import type { InstanceSize } from './instance-sizes.ts';
import type { ReplicaObserved } from './rds-instance.ts';
import type { MetricPoint } from './stores.ts';

export interface GlobalMember {
  readonly clusterArn: string;
  readonly region: string;
  readonly isWriter: boolean;
  /** Aurora's word: `connected`, `pending-resync`. Undefined if Aurora does not say. */
  readonly synchronization: string | undefined;
}

export interface LagPoint {
  readonly lag_ms: number;
  /** The age of the data point when it was read. */
  readonly age_s: number;
  /**
   * The data point's own value, if `lag_ms` is the largest of some time. Such a metric may go on after its source is
   * lost, so a later 0 proves no later write.
   */
  readonly newest_ms?: number;
}

export interface InstanceObserved {
  readonly id: string;
  /** RDS's status, which may be any text. */
  readonly status: string;
  readonly size?: InstanceSize | undefined;
  /** It is the writer of its cluster. */
  readonly isWriter?: true | undefined;
  /** The operation in its tag. Undefined unless Muster added it. */
  readonly createdBy?: string | undefined;
}

/** A move of the writer that RDS has accepted (RDS API reference, FailoverState). */
interface FailoverObserved {
  /** May be any text, such as `pending`, `failing-over`, `switching-over`, `cancelling`. */
  readonly status: string;
  /** The cluster that is to become the writer. */
  readonly toArn?: string | undefined;
  /** True in a forced failover, false in a switchover. Undefined if RDS does not say. */
  readonly dataLossAllowed?: boolean | undefined;
}

export interface ClusterObserved {
  readonly arn: string;
  /** `DbClusterResourceId`. A new cluster with the same name has a different one. */
  readonly id?: string | undefined;
  /** UTC, ISO 8601. */
  readonly createdAt?: string | undefined;
  /** The other side's database, if a tag says that it has succeeded this one. */
  readonly successorArn?: string | undefined;
  /** `force-home.sh` has promoted it, and has not fenced the old writer yet. */
  readonly isForcedHome?: true | undefined;
  /** RDS's status, which may be any text. */
  readonly status: string;
  readonly engine?: string | undefined;
  readonly engineVersion: string;
  /** Read only of Aurora. */
  readonly hasDeletionProtection?: true | undefined;
  /** Read only of Aurora. */
  readonly backupRetention_days?: number | undefined;
  /** RDS keeps its master password in a secret. Read only of Aurora. */
  readonly hasManagedPassword?: true | undefined;
  /** The maximum of its serverless instances. */
  readonly maxAcu?: number | undefined;
  /** The cluster's own writer endpoint. */
  readonly endpoint?: string;
  /** All of them, whatever they are at. */
  readonly instances: readonly InstanceObserved[];
  /** The global cluster that it belongs to, and the cluster that it follows. Undefined if there is none. */
  readonly memberOf?: string | undefined;
  readonly source?: string | undefined;
  /**
   * Whether it passes writes on to the primary: GlobalWriteForwardingStatus, which may be any text. Undefined if it
   * cannot.
   */
  readonly writeForwarding?: string | undefined;
  /** GlobalWriteForwardingRequested. Of a primary, only this tells whether it will forward after a switchover. */
  readonly isForwardingRequested?: boolean | undefined;
}

export interface DatabaseObserved {
  readonly globalCluster: string;
  /** RDS's status of the global cluster, which may be any text. `NO_GLOBAL_CLUSTER_STATUS` if there is none. */
  readonly status: string;
  /** Undefined if RDS shows no move of the writer. */
  readonly failover?: FailoverObserved | undefined;
  readonly members: readonly GlobalMember[];
  readonly standbyCluster: Observed<ClusterObserved>;
  /** Left out if home was not asked. */
  readonly homeCluster?: Observed<ClusterObserved> | undefined;
  /** Home's engine version, best effort. */
  readonly homeVersion: Observed<string>;
  /** Home's largest instance, best effort. */
  readonly homeInstance?: InstanceSize | undefined;
  /** The global cluster's engine version from the standby's endpoint. It is most likely its writer's. */
  readonly globalVersion?: string | undefined;
  /** The standby's own lag. Once it writes, this is its last one as a follower, which bounds what the move lost. */
  readonly lag: Observed<LagPoint>;
  /** Home's lag, from CloudWatch there. Left out unless the standby writes and home was asked. */
  readonly homeLag?: Observed<LagPoint>;
  /** Left out unless the standby's part is a DB instance outside Aurora. */
  readonly replica?: ReplicaObserved;
  /** `DatabaseConnections` of an old writer that AWS does not stop, newest first. Read only before a planned call. */
  readonly oldWriterConnections?: Observed<readonly MetricPoint[]>;
}

/** The whole database as one region's control plane has it. */
export type GlobalClusterMembership = Pick<DatabaseObserved, 'status' | 'members' | 'failover' | 'globalVersion'>;

export interface ServiceObserved {
  readonly name: string;
  readonly region: string;
  readonly min: number | undefined;
  readonly max: number | undefined;
  readonly desired: number;
  readonly running: number;
  /** The configured minimum of an autoscaler that rests at a count of 0, as that of Kubernetes does. `min` is 0 then. */
  readonly restingMin?: number;
  /** What runs beside it in a region that is left, and Muster does not stop. */
  readonly neighbours?: readonly string[];
  /** The suspended parts of its scaling, by AWS's names, sorted. Left out if it has no scaling target. */
  readonly suspended?: readonly string[];
  /** ECS keeps one task of it on each instance (scheduling strategy DAEMON), and takes no desired count. */
  readonly isDaemon?: true;
  /** Another tool that sets the count, if a driver names one. */
  readonly managedBy?: string;
  /** Healthy targets, where a target group is configured. */
  readonly healthy: number | undefined;
  /** Why Application Auto Scaling or the load balancer did not give their part. Left out if they did. */
  readonly unreadParts?: { readonly bounds?: string; readonly health?: string };
}

export type ServiceCount = Pick<ServiceObserved, 'desired' | 'running' | 'managedBy'>;

export interface ScheduledActionObserved {
  readonly service: string;
  readonly name: string;
  /** AWS's expression, such as `cron(0 22 * * ? *)`. */
  readonly when: string;
  readonly min: number | undefined;
  readonly max: number | undefined;
}

export interface TrafficObserved {
  /** Which region's addresses the record's name resolves to from the configured resolvers. */
  readonly answer: 'home' | 'standby' | 'mixed' | 'neither';
  /** `mixed`, because one resolver gives addresses of neither region. */
  readonly isPartlyElsewhere?: true;
  /**
   * A resolver is silent, and Route 53 answers by a resolver's place. So the others do not speak for its users. With a
   * switch driver: only one of the switch and the header tells.
   */
  readonly isIncomplete?: true;
  /** The driver's switch is set otherwise, so users may leave again at any time. */
  readonly isAgainstSwitch?: true;
  /** The regions that the driver's switch avoids as unhealthy. Left out if there are none. */
  readonly avoidedRegions?: readonly string[];
  /** Left out unless both regions serve behind an accelerator whose API has answered. */
  readonly dials?: Dials;
  /** Why a move could not set the driver's switch. */
  readonly switchFailure?: Unobserved;
  readonly hasSilentResolver?: true;
  readonly addresses: readonly string[];
}

export function findWriter(database: Pick<DatabaseObserved, 'members'>): GlobalMember | undefined {
  return database.members.find((member) => member.isWriter);
}

/** A cron or consumer. `changing` means that a change is under way, and that AWS refuses another one meanwhile. */
export interface WorkerObserved {
  readonly state: 'enabled' | 'disabled' | 'changing';
  readonly awsState: string;
  /** Why its state cannot be set, with what to fix. Undefined if it can. */
  readonly blocker?: string;
}
