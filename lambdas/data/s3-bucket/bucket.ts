import { GetBucketEncryptionCommand, GetBucketReplicationCommand, S3Client } from '@aws-sdk/client-s3';
import { isKmsAlgorithm } from '../../../core/aws/replication-rules.ts';
import type {
  BucketReplicationPair,
  FailedCopies,
  ReplicationRuleMetrics,
  SourceBucketObserved,
} from '../../../core/aws/stores.ts';
import type { StoreConfig } from '../../../core/base/config/data.ts';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { known, type Observed } from '../../../core/base/observed.ts';
import type { MetricSeriesList, SeriesSelector } from '../../aws/series.ts';
import { type ClientOptions, createClientConfig } from '../../base/clients.ts';
import { toCallFailure, toObserved, tryCall } from '../../base/errors.ts';

export const getReplicationPair = (
  { home, standby, prefix }: Extract<StoreConfig, { kind: 's3-bucket' }>,
  app: Pick<ApplicationConfig, 'home'>,
  sourceRegion: string,
): BucketReplicationPair =>
  sourceRegion === app.home
    ? { source: home, destination: standby, prefix }
    : { source: standby, destination: home, prefix };

/** Returns undefined if S3 answers with the code that means "not configured". */
async function ignoreNotConfigured<T>(code: string, call: Promise<T>): Promise<T | undefined> {
  try {
    return await call;
  } catch (error) {
    const failure = toCallFailure(error);
    if (failure.kind === 'refused' && failure.code === code) return undefined;
    throw error;
  }
}

async function readReplication(Bucket: string, region: string, clientOptions: ClientOptions) {
  const call = new S3Client(createClientConfig(region, clientOptions)).send(
    new GetBucketReplicationCommand({ Bucket }),
  );
  return (await ignoreNotConfigured('ReplicationConfigurationNotFoundError', call))?.ReplicationConfiguration;
}

async function readEncryption(Bucket: string, region: string, clientOptions: ClientOptions) {
  const call = new S3Client(createClientConfig(region, clientOptions)).send(new GetBucketEncryptionCommand({ Bucket }));
  const answer = await ignoreNotConfigured('ServerSideEncryptionConfigurationNotFoundError', call);
  return answer?.ServerSideEncryptionConfiguration?.Rules?.find((rule) => rule.ApplyServerSideEncryptionByDefault)
    ?.ApplyServerSideEncryptionByDefault;
}

/** Returns the ARN of a bucket's KMS key, or of the account's key for S3 if it names none. A rule takes only an ARN. */
export async function readBucketKmsKeyArn(
  bucket: string,
  region: string,
  account: string,
  clientOptions: ClientOptions,
): Promise<string> {
  const key = (await readEncryption(bucket, region, clientOptions))?.KMSMasterKeyID || 'alias/aws/s3';
  if (key.startsWith('arn:')) return key;
  return `arn:aws:kms:${region}:${account}:${key.startsWith('alias/') ? key : `key/${key}`}`;
}

/**
 * Selects a replication metric per rule. S3 publishes these metrics only for rules that enable metrics or Replication
 * Time Control (S3 User Guide, "Using S3 Replication metrics").
 */
export const createRuleSeriesSelector = (
  { source, destination }: BucketReplicationPair,
  metricName: string,
  statistic: SeriesSelector['statistic'],
): SeriesSelector => ({
  namespace: 'AWS/S3',
  name: metricName,
  dimensions: { SourceBucket: source, DestinationBucket: destination },
  otherDimensions: ['RuleId'],
  statistic,
});

/** Selects the latency and backlog metrics, which S3 publishes in the destination's region. */
export const listBucketSeriesSelectors = (pair: BucketReplicationPair): readonly SeriesSelector[] => [
  createRuleSeriesSelector(pair, 'ReplicationLatency', 'Maximum'),
  createRuleSeriesSelector(pair, 'OperationsPendingReplication', 'Maximum'),
];

/**
 * Pairs the results of `listBucketSeriesSelectors` by position. CloudWatch does not say which rule a series belongs to,
 * which does not matter because every rule must be healthy.
 */
export const groupMetricsByRule = ([
  latency = [],
  pending = [],
]: readonly MetricSeriesList[]): readonly ReplicationRuleMetrics[] =>
  Array.from({ length: Math.max(latency.length, pending.length) }, (_, index) => ({
    latency_s: latency[index] ?? [],
    pendingObjects: pending[index] ?? [],
  }));

/** Observes a bucket in its own region. */
export async function observeSourceBucket(
  pair: BucketReplicationPair,
  region: string,
  clientOptions: ClientOptions,
  pendingFailedCopies: Promise<Observed<FailedCopies>>,
): Promise<SourceBucketObserved> {
  const [replication, encryption, failedCopies] = await Promise.all([
    tryCall(readReplication(pair.source, region, clientOptions)),
    tryCall(readEncryption(pair.source, region, clientOptions)),
    pendingFailedCopies,
  ]);
  return {
    ...pair,
    rules: replication.ok ? known(replication.value?.Rules ?? []) : toObserved(replication),
    role: replication.ok ? replication.value?.Role : undefined,
    usesKms: encryption.ok ? known(isKmsAlgorithm(encryption.value?.SSEAlgorithm)) : toObserved(encryption),
    failedCopies,
  };
}
