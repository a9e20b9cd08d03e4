import type { ReplicationRule } from '@aws-sdk/client-s3';
import { AwsError } from '../../service.ts';
import type { Version } from './buckets.ts';

/** Rules of the old format have a prefix and no filter (User Guide, "Backward compatibility"). */
const isOld = ({ Filter }: ReplicationRule): boolean => Filter === undefined;

/** Deletions by users. In the old format they are always copied. */
const copiesDeletions = (rule: ReplicationRule): boolean =>
  isOld(rule) || rule.DeleteMarkerReplication?.Status === 'Enabled';

export const destinationOf = ({ Destination }: ReplicationRule): string => Destination?.Bucket?.split(':').at(-1) ?? '';

const tagsOf = ({ Filter }: ReplicationRule) => Filter?.And?.Tags ?? (Filter?.Tag === undefined ? [] : [Filter.Tag]);

const copiesKms = (rule: ReplicationRule): boolean =>
  rule.SourceSelectionCriteria?.SseKmsEncryptedObjects?.Status === 'Enabled';

const selects = (rule: ReplicationRule, { key, tags = {} }: Version): boolean =>
  rule.Status === 'Enabled' &&
  key.startsWith(rule.Prefix ?? rule.Filter?.Prefix ?? rule.Filter?.And?.Prefix ?? '') &&
  tagsOf(rule).every(({ Key = '', Value }) => tags[Key] === Value);

/**
 * Returns the rules that replicate a version. If several rules match for one destination, the highest priority wins
 * (User Guide, "Replication configuration file elements").
 */
export function rulesFor(rules: readonly ReplicationRule[], version: Version): readonly ReplicationRule[] {
  const selecting = rules
    .filter((rule) => selects(rule, version))
    .toSorted((a, b) => (b.Priority ?? 0) - (a.Priority ?? 0));
  return selecting
    .filter((rule) => selecting.find((one) => destinationOf(one) === destinationOf(rule)) === rule)
    .filter((rule) => (version.body === undefined ? copiesDeletions(rule) : version.isKms !== true || copiesKms(rule)));
}

/** Throws if S3 would refuse these rules. */
export function checkRules(rules: readonly ReplicationRule[]): void {
  if (rules.length === 0 || rules.some((rule) => isOld(rule) === (rule.Prefix === undefined))) {
    throw new AwsError('MalformedXML', 'Each rule needs either Prefix or Filter.');
  }
  const refuse = (message: string): never => {
    throw new AwsError('InvalidRequest', message);
  };
  const areOld = rules.every(isOld);
  if (!areOld && rules.some(isOld)) refuse('Rules of the old and of the new format cannot be mixed.');
  for (const name of ['Priority', 'DeleteMarkerReplication'] as const) {
    if (rules.some((rule) => (rule[name] === undefined) !== areOld)) {
      refuse(`${name} ${areOld ? 'cannot be used in the old format' : 'must be specified in the new format'}.`);
    }
  }
  if (rules.some((rule) => copiesKms(rule) && rule.Destination?.EncryptionConfiguration?.ReplicaKmsKeyID === undefined))
    refuse('ReplicaKmsKeyID must be specified if SseKmsEncryptedObjects tag is present.');
  if (rules.some((rule) => tagsOf(rule).length > 0 && copiesDeletions(rule)))
    refuse('Delete marker replication is not supported if any Tag filter is specified.');
  for (const name of ['ID', 'Priority'] as const) {
    const given = rules.flatMap((rule) => rule[name] ?? []);
    if (new Set(given).size !== given.length) refuse(`${name} must be unique.`);
  }
}
