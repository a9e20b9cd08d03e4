/**
 * An S3 replication rule. Rules in the legacy format have `Prefix`, and no `Filter`, `Priority` or
 * `DeleteMarkerReplication` (S3 User Guide, "Replication configuration", "Backward compatibility").
 */
export interface ReplicationRule {
  readonly ID?: string | undefined;
  readonly Priority?: number | undefined;
  readonly Prefix?: string | undefined;
  readonly Status?: string | undefined;
  readonly Filter?:
    | (ObjectFilter & { readonly Tag?: object | undefined; readonly And?: ObjectFilter | undefined })
    | undefined;
  readonly DeleteMarkerReplication?: EnabledStatus | undefined;
  readonly SourceSelectionCriteria?: { readonly SseKmsEncryptedObjects?: EnabledStatus | undefined } | undefined;
  readonly Destination?:
    | {
        readonly Bucket?: string | undefined;
        readonly StorageClass?: string | undefined;
        readonly Metrics?: EnabledStatus | undefined;
      }
    | undefined;
}

interface EnabledStatus {
  readonly Status?: string | undefined;
}

interface ObjectFilter {
  readonly Prefix?: string | undefined;
  readonly Tags?: readonly object[] | undefined;
}

export const getRulePrefix = ({ Prefix, Filter }: ReplicationRule): string =>
  Prefix ?? Filter?.Prefix ?? Filter?.And?.Prefix ?? '';

export const hasTagFilter = ({ Filter }: ReplicationRule): boolean =>
  Filter?.Tag !== undefined || (Filter?.And?.Tags ?? []).length > 0;

export const hasReplicationMetrics = ({ Destination }: ReplicationRule): boolean =>
  Destination?.Metrics?.Status === 'Enabled';

/**
 * Returns whether the rule replicates KMS-encrypted objects. S3 skips them by default (S3 User Guide, "Replicating
 * encrypted objects").
 */
export const copiesKmsObjects = ({ SourceSelectionCriteria }: ReplicationRule): boolean =>
  SourceSelectionCriteria?.SseKmsEncryptedObjects?.Status === 'Enabled';

/** Returns whether an S3 encryption algorithm uses KMS: `aws:kms` or `aws:kms:dsse`. */
export const isKmsAlgorithm = (algorithm: string | undefined): boolean => algorithm?.startsWith('aws:kms') === true;

/** Returns whether the rule replicates delete markers. A legacy rule always replicates the markers that users create. */
export const copiesDeletions = ({ Filter, DeleteMarkerReplication }: ReplicationRule): boolean =>
  DeleteMarkerReplication === undefined ? Filter === undefined : DeleteMarkerReplication.Status === 'Enabled';

/**
 * Returns the same rules in the new format, because S3 refuses a configuration that has both formats. Each rule keeps
 * its meaning. Prefixes of the old format never overlap, so any order of priorities is right.
 */
export function upgradeLegacyRules(rules: readonly ReplicationRule[]): readonly ReplicationRule[] {
  let highestPriority = getHighestRulePriority(rules);
  return rules.map((rule) => {
    if (rule.Filter !== undefined) return rule;
    const { Prefix = '', ...rest } = rule;
    highestPriority += 1;
    return {
      ...rest,
      Priority: rule.Priority ?? highestPriority,
      Filter: { Prefix },
      DeleteMarkerReplication: { Status: copiesDeletions(rule) ? 'Enabled' : 'Disabled' },
    };
  });
}

/** Returns the highest priority, or 0 if no rule has a priority. */
export const getHighestRulePriority = (rules: readonly ReplicationRule[]): number =>
  Math.max(0, ...rules.map(({ Priority = 0 }) => Priority));
