import * as v from 'valibot';
import { hasReplicationMetrics, isKmsAlgorithm } from '../../aws/replication-rules.ts';
import type { BucketReplicationPair } from '../../aws/stores.ts';
import {
  type CheckContext,
  type CheckOutcome,
  checkAt,
  checkEach,
  fail,
  ignoreAbsent,
  pass,
  type ReadinessCheck,
  warn,
} from '../../checks/check.ts';
import { formatMetricsFix, formatPutReplicationCommand } from '../../data/s3-bucket/commands.ts';
import {
  BATCH_JOB_HINT,
  causesMissingObjects,
  FIX_BY_COPY_FAULT,
  findReplicationGaps,
  listDecidingRules,
} from '../../data/s3-bucket/coverage.ts';
import { listStoresOfKind } from '../../data/stores.ts';

const OptionalString = v.optional(v.string());
const StatusSchema = v.optional(v.object({ Status: OptionalString }));
const AndFilterSchema = v.object({ Prefix: OptionalString, Tags: v.optional(v.array(v.object({}))) });
const ReplicationRuleSchema = v.object({
  Status: v.string(),
  Priority: v.optional(v.number()),
  Prefix: OptionalString,
  Filter: v.optional(
    v.object({ Prefix: OptionalString, Tag: v.optional(v.object({})), And: v.optional(AndFilterSchema) }),
  ),
  SourceSelectionCriteria: v.optional(v.object({ SseKmsEncryptedObjects: StatusSchema })),
  Destination: v.object({ Bucket: v.string(), Metrics: StatusSchema, StorageClass: OptionalString }),
  DeleteMarkerReplication: StatusSchema,
});
const ReplicationRulesResponse = v.pipe(
  v.object({ ReplicationConfiguration: v.object({ Rules: v.array(ReplicationRuleSchema) }) }),
  v.transform(({ ReplicationConfiguration }) => ReplicationConfiguration.Rules),
);
const EncryptionRule = v.object({
  ApplyServerSideEncryptionByDefault: v.optional(v.object({ SSEAlgorithm: v.string() })),
});
const UsesKmsResponse = v.pipe(
  v.object({ ServerSideEncryptionConfiguration: v.object({ Rules: v.array(EncryptionRule) }) }),
  v.transform(({ ServerSideEncryptionConfiguration: { Rules: rules } }) =>
    rules.some((rule) => isKmsAlgorithm(rule.ApplyServerSideEncryptionByDefault?.SSEAlgorithm)),
  ),
);

export const bucketsCheck: ReadinessCheck = {
  id: 'buckets',
  title: 'Buckets that S3 replicates',
  why: 'Objects that are not replicated are gone with home, or missing there after a failback. Without metrics Muster cannot measure the loss.',
  run: ({ app, read }) =>
    checkEach(listStoresOfKind(app, 's3-bucket'), async ({ home, standby, prefix }) => [
      ...(await checkAt({ partName: home }, () =>
        checkReplication({ source: home, destination: standby, prefix }, app.home, read, fail),
      )),
      // Also warn about replication back to home. It is cheap to fix now, but after an outage it delays the failback.
      ...(await checkAt({ partName: home }, () =>
        checkReplication({ source: standby, destination: home, prefix }, app.standby, read, warn),
      )),
    ]),
};

export async function checkReplication(
  pair: BucketReplicationPair,
  region: string,
  read: CheckContext['read'],
  failOrWarn: typeof fail,
): Promise<readonly CheckOutcome[]> {
  const { source, destination } = pair;
  const input = { Bucket: source };
  const allRules =
    (await ignoreAbsent(
      read({ action: 's3:GetReplicationConfiguration', region, input, schema: ReplicationRulesResponse }),
    )) ?? [];
  const decidingRules = listDecidingRules(allRules, pair);
  const command = formatPutReplicationCommand(source, region);
  if (decidingRules.length === 0) {
    const fix = `${command}. Add a rule to ${destination} with Filter, Priority, DeleteMarkerReplication and Destination.Metrics. Both buckets need versioning. ${BATCH_JOB_HINT}`;
    return [failOrWarn(`not-replicated ${source}`, `${source} is not replicated to ${destination}`, fix)];
  }

  const usesKms = await ignoreAbsent(
    read({ action: 's3:GetEncryptionConfiguration', region, input, schema: UsesKmsResponse }),
  );
  const problems = [
    ...findReplicationGaps(allRules, pair, usesKms === true).map((gap) =>
      causesMissingObjects(gap)
        ? failOrWarn(`${gap.kind} ${source}`, `replication of ${source}: ${gap.says}`, FIX_BY_COPY_FAULT[gap.kind])
        : warn(
            `delete-markers ${source}`,
            `delete markers of ${source} are not replicated to ${destination}`,
            `${FIX_BY_COPY_FAULT.deletions}. Each later deletion then hides the object in both buckets: ${command}`,
          ),
    ),
    ...(decidingRules.every(hasReplicationMetrics)
      ? []
      : [
          warn(
            `metrics ${source}`,
            `the rule that copies ${source} to ${destination} publishes no metrics`,
            formatMetricsFix(source, region),
          ),
        ]),
  ];
  return problems.length === 0 ? [pass(`the rules of S3 copy ${source} to ${destination}`)] : problems;
}
