import type { CacheConfig } from '../../core/base/config/cache.ts';
import type { StoreConfig } from '../../core/base/config/data.ts';
import type { Side } from '../../core/base/side.ts';
import type { NameSwitch } from '../../core/drivers/route53-name.ts';
import type { Candidate, DatabaseChoice } from './choose-database.ts';
import type { DatabaseDraft } from './database.ts';
import type { DiscoveredApp, TrafficDraft } from './discovered-app.ts';
import type { EksDraft } from './eks.ts';
import type { HomeNeed } from './home-needs.ts';
import type { LambdaFunction } from './inventory.ts';
import type { Listing, SearchResult } from './search-result.ts';
import type { ServiceDraft } from './services.ts';
import type { WorkerPair } from './workers.ts';

/** The draft of one application. A value that the sources do not show is marked `not seen`, and never omitted. */
export interface ApplicationDraft {
  readonly name: string;
  readonly database: SearchResult<DatabaseDraft>;
  readonly databaseChoice: DatabaseChoice;
  /** The one database that the variables of its own services name. Undefined if `database` rests on any guess. */
  readonly namedDatabase?: Candidate | undefined;
  /** Set if another application has the same `namedDatabase` or `sharedCluster`, with the reason why they were not merged. */
  readonly databaseOwner?: {
    readonly name: string;
    readonly reason: string;
    /** True if the records of both follow the same flag or routing controls. */
    readonly sharesSwitch: boolean;
  };
  /** True if it has services, and they show no variable or secret that could hold a database's address. */
  readonly hasNoVariables?: boolean;
  /** True if it runs on EC2 instances, whose variables discovery cannot see. */
  readonly hasInstances?: boolean;
  readonly sharedCluster?: DiscoveredApp['sharedCluster'];
  /** The drafts with the same `namedDatabase` or `sharedCluster` that were merged into this one. */
  readonly merged?: readonly ApplicationDraft[];
  /** The merged drafts that get an entry in `traffic.entrances`. */
  readonly entrances?: readonly ApplicationDraft[];
  /** True if `--leave-out` names it. Such a draft is never merged. */
  readonly isLeftOut?: boolean;
  readonly homeNeeds: readonly HomeNeed[];
  readonly switches: readonly NameSwitch[];
  readonly services: Listing<ServiceDraft>;
  /** True if no target group links `services` to the application, so that they are a guess. */
  readonly areServicesGuessed?: boolean | undefined;
  /** Set if the application runs on EKS, or seems to. `services` is then incomplete. */
  readonly eks?: EksDraft | undefined;
  /** The services that are known to have no counterpart in the standby. They are not in `services`. */
  readonly homeOnlyServices: readonly string[];
  readonly unclaimedServices: readonly string[];
  readonly functions?: FunctionsDraft;
  readonly fenceListeners?: readonly string[];
  readonly workers: readonly WorkerDraft[];
  readonly queues?: readonly QueuePair[];
  /** The application's replicated DynamoDB tables and S3 buckets, and the tables of home that its standby names. */
  readonly stores: readonly StoreConfig[];
  readonly caches: readonly CacheConfig[];
  readonly traffic: TrafficDraft;
  /** The health check path of the user-facing target group. */
  readonly healthPath: SearchResult<string>;
  /** True if that target group takes only gRPC or HTTP/2, so that no request of Muster's reaches it. */
  readonly needsHttp2?: boolean;
  /** The port of home's load balancer, if users reach it directly and without TLS. */
  readonly httpOnlyPort: number | undefined;
  /** Notes for a person who checks the draft, a line each. */
  readonly notes: readonly string[];
}

/** A schedule, EventBridge rule or event source mapping that is enabled in one region only. */
export interface WorkerDraft extends WorkerPair {
  readonly name: string;
}

/** The functions of an application's APIs that Muster can list. */
interface FunctionsDraft extends Readonly<Record<Side, readonly LambdaFunction[]>> {
  /**
   * False if a move needs a function that was left out. The draft then only suggests these: Muster would take the region
   * for stopped, and report no loss, while the others still write.
   */
  readonly areAll: boolean;
  /** True if only Terraform state was searched. Another state may have more. */
  readonly isFromState: boolean;
  /** False if a planned move leaves them running. */
  readonly isStopNeeded: boolean;
}

export type QueuePair = Readonly<Record<Side, string>>;
