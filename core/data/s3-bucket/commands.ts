import { getHighestRulePriority, upgradeLegacyRules } from '../../aws/replication-rules.ts';
import type { SourceBucketObserved } from '../../aws/stores.ts';

/** One argument of a shell. A prefix may contain a quote. */
const shellQuoteJson = (value: unknown): string => `'${JSON.stringify(value).replaceAll("'", '\\u0027')}'`;

/** Returns the command that copies new objects of a bucket: a rule beside the existing ones, which overrules them. */
export function formatReplicationRuleCommand(
  bucket: SourceBucketObserved,
  region: string,
  replicaKmsKeyId: string,
): string {
  const { source, destination, prefix = '', role: Role = 'REPLICATION_ROLE_ARN' } = bucket;
  // Each rule has an ID and a priority of its own, or S3 refuses all of them. A rule that was switched off is replaced.
  const allRules = bucket.rules.known ? bucket.rules.value : [];
  const otherRules = upgradeLegacyRules(
    allRules.filter(({ ID, Status }) => ID !== `to-${destination}` || Status === 'Enabled'),
  );
  const Priority = getHighestRulePriority(otherRules) + 1;
  const rule = {
    ID: otherRules.some(({ ID }) => ID === `to-${destination}`) ? `to-${destination}-${Priority}` : `to-${destination}`,
    Priority,
    Status: 'Enabled',
    Filter: { Prefix: prefix },
    DeleteMarkerReplication: { Status: 'Enabled' },
    SourceSelectionCriteria: { SseKmsEncryptedObjects: { Status: 'Enabled' } },
    Destination: {
      Bucket: `arn:aws:s3:::${destination}`,
      EncryptionConfiguration: { ReplicaKmsKeyID: replicaKmsKeyId },
      Metrics: { Status: 'Enabled' },
    },
  };
  return `aws s3api put-bucket-replication --region ${region} --bucket ${source} --replication-configuration ${shellQuoteJson({ Role, Rules: [...otherRules, rule] })}`;
}

/** Returns the description by which Muster finds a job. S3 does not list the bucket of a job, so it ends with that. */
export const formatJobDescription = (owner: string, source: string): string => `${owner}/${source}`;

interface BatchJobOptions {
  readonly region: string;
  readonly account: string;
  /** The operation that waits for it, or `muster`. */
  readonly owner: string;
  /** Older objects are left out. UTC, ISO 8601. */
  readonly createdAfter?: string | undefined;
}

/**
 * Returns the command that copies the objects that no rule has copied (S3 User Guide, "Replicating existing objects
 * with Batch Replication"). It leaves out those that are copies themselves.
 */
export function formatBatchJobCommand(
  source: string,
  { region, account, owner, createdAfter }: BatchJobOptions,
): string {
  const Filter = {
    EligibleForReplication: true,
    ...(createdAfter === undefined ? {} : { CreatedAfter: createdAfter }),
    ObjectReplicationStatuses: ['NONE', 'FAILED'],
  };
  const SourceBucket = `arn:aws:s3:::${source}`;
  const manifestGenerator = { S3JobManifestGenerator: { SourceBucket, EnableManifestOutput: false, Filter } };
  return `aws s3control create-job --region ${region} --account-id ${account} --role-arn BATCH_ROLE_ARN --priority 1 --no-confirmation-required --description ${formatJobDescription(owner, source)} --operation ${shellQuoteJson({ S3ReplicateObject: {} })} --report ${shellQuoteJson({ Enabled: false })} --manifest-generator ${shellQuoteJson(manifestGenerator)}`;
}
