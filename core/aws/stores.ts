import type { Observed } from '../base/observed.ts';
import type { ReplicationRule } from './replication-rules.ts';

/** One minute of a metric. */
export interface MetricPoint {
  readonly value: number;
  /** The age of the data point when it was read. */
  readonly age_s: number;
}

/** A table as one region describes it, with its replicas elsewhere. Any status is possible. */
export interface TableDescription {
  readonly status: string;
  /** A write is confirmed only when another region has it (MultiRegionConsistency is STRONG). */
  readonly isStronglyConsistent: boolean;
  readonly replicas: readonly { readonly region: string; readonly status: string }[];
}

export interface TableObserved {
  readonly kind: 'dynamodb-table';
  readonly name: string;
  /** From the region that follows. */
  readonly description: Observed<TableDescription>;
  /** Both from the region that writes, newest first: the replication latency in milliseconds, and the written units. */
  readonly metrics: Observed<{ readonly latency: readonly MetricPoint[]; readonly writes: readonly MetricPoint[] }>;
}

/** A bucket, the one that follows it, and the part of it that matters. */
export interface BucketReplicationPair {
  readonly source: string;
  readonly destination: string;
  /** Left out: the whole bucket. */
  readonly prefix?: string | undefined;
}

/** The metrics of one replication rule, newest first. */
export interface ReplicationRuleMetrics {
  /** Seconds that the destination is behind. */
  readonly latency_s: readonly MetricPoint[];
  readonly pendingObjects: readonly MetricPoint[];
}

/** Copies that failed. S3 does not try them again. */
export interface FailedCopies {
  /** Since the newest job that copied them again. */
  readonly count: number;
  readonly hasRecopyJob: boolean;
}

/** What only the source's region can tell of a bucket. */
export interface SourceBucketObserved extends BucketReplicationPair {
  /** All replication rules of the source, whatever their destination. */
  readonly rules: Observed<readonly ReplicationRule[]>;
  /** The role of these rules. Left out if there are none, or if they were not read. */
  readonly role?: string | undefined;
  /** New objects get a KMS key by default. */
  readonly usesKms: Observed<boolean>;
  readonly failedCopies: Observed<FailedCopies>;
}

export interface BucketObserved extends SourceBucketObserved {
  readonly kind: 's3-bucket';
  /** From the region that follows. Empty if no rule publishes any. */
  readonly metrics: Observed<readonly ReplicationRuleMetrics[]>;
}

/** A job of S3 Batch Operations. */
export interface CopyJob {
  readonly id: string;
  /** As S3 has it: `Active`, `Complete`, `Failed`. Any text is possible. */
  readonly status: string;
  readonly createdAt_ms: number;
  /** Objects that it has tried to copy, and those of them that it could not copy. */
  readonly attemptedCount: number;
  readonly failedCount: number;
}

export type StoreObserved = TableObserved | BucketObserved;
