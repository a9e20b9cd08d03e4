import type { Observed } from '../base/observed.ts';
import type { ReplicationRule } from './replication-rules.ts';

/** One minute of a metric. */
export interface MetricPoint {
  readonly value: number;
  /** The age of the data point when it was read. */
  readonly age_s: number;
}

/** A DynamoDB table and its replicas, as one region describes them. A status may be any text. */
export interface TableDescription {
  readonly status: string;
  /** A write is confirmed only when another region has it (MultiRegionConsistency is STRONG). */
  readonly isStronglyConsistent: boolean;
  readonly replicas: readonly { readonly region: string; readonly status: string }[];
}

export interface TableObserved {
  readonly kind: 'dynamodb-table';
  readonly name: string;
  /** The table's description, read in the replica's region. */
  readonly description: Observed<TableDescription>;
  /** Replication latency in milliseconds and consumed write units, read in the source region, newest first. */
  readonly metrics: Observed<{ readonly latency: readonly MetricPoint[]; readonly writes: readonly MetricPoint[] }>;
}

/** A source bucket, its replication destination, and the key prefix that must be replicated. */
export interface BucketReplicationPair {
  readonly source: string;
  readonly destination: string;
  /** Absent if the whole bucket must be replicated. */
  readonly prefix?: string | undefined;
}

/** The metrics of one replication rule, newest first. */
export interface ReplicationRuleMetrics {
  /** Seconds that the destination is behind. */
  readonly latency_s: readonly MetricPoint[];
  readonly pendingObjects: readonly MetricPoint[];
}

/** Objects whose replication failed. S3 does not retry them. */
export interface FailedCopies {
  /** The number of failures since the newest batch job that copied failed objects again. */
  readonly count: number;
  readonly hasRecopyJob: boolean;
}

/** The facts about a bucket that can be read only in the source region. */
export interface SourceBucketObserved extends BucketReplicationPair {
  /** All replication rules of the source, whatever their destination. */
  readonly rules: Observed<readonly ReplicationRule[]>;
  /** The IAM role of the replication rules. Absent if there are no rules, or if they were not read. */
  readonly role?: string | undefined;
  /** New objects get a KMS key by default. */
  readonly usesKms: Observed<boolean>;
  readonly failedCopies: Observed<FailedCopies>;
}

export interface BucketObserved extends SourceBucketObserved {
  readonly kind: 's3-bucket';
  /** Replication metrics, read in the destination region. Empty if no rule publishes metrics. */
  readonly metrics: Observed<readonly ReplicationRuleMetrics[]>;
}

/** A job of S3 Batch Operations. */
export interface CopyJob {
  readonly id: string;
  /** The job's status in S3, such as `Active`, `Complete` or `Failed`. It may be any text. */
  readonly status: string;
  readonly createdAt_ms: number;
  /** How many objects the job has tried to copy, and how many of them failed. */
  readonly attemptedCount: number;
  readonly failedCount: number;
}

export type StoreObserved = TableObserved | BucketObserved;
