import type { ReplicationRule } from '../../../core/aws/replication-rules.ts';
import type { BucketObserved, MetricPoint, ReplicationRuleMetrics } from '../../../core/aws/stores.ts';
import { known } from '../../../core/base/observed.ts';

export const at = (value: number, age_s = 60): MetricPoint => ({ value, age_s });

export const wholeRule = (destination: string, change: Partial<ReplicationRule> = {}): ReplicationRule => ({
  ID: 'all',
  Priority: 1,
  Status: 'Enabled',
  Filter: { Prefix: '' },
  DeleteMarkerReplication: { Status: 'Enabled' },
  Destination: { Bucket: `arn:aws:s3:::${destination}`, Metrics: { Status: 'Enabled' } },
  ...change,
});

export const metrics = (change: Partial<ReplicationRuleMetrics> = {}): BucketObserved['metrics'] =>
  known([{ latency_s: [at(4), at(30, 600)], pendingObjects: [at(0), at(0, 120)], ...change }]);

export const failed = (count: number, hasJob = false): BucketObserved['failedCopies'] =>
  known({ count, hasRecopyJob: hasJob });

/** A bucket that is copied whole and in time. */
export const wellCopied = (source: string, destination: string): BucketObserved => ({
  kind: 's3-bucket',
  source,
  destination,
  rules: known([wholeRule(destination)]),
  usesKms: known(false),
  failedCopies: failed(0),
  metrics: metrics(),
});
