import type { BucketObserved, CopyJob } from '../../aws/stores.ts';
import type { Observed } from '../../base/observed.ts';
import { formatBatchJobCommand, formatReplicationRuleCommand } from '../../data/s3-bucket/commands.ts';
import {
  causesMissingObjects,
  copiesToThirdBucket,
  formatObjectCount,
  listCopyFaults,
} from '../../data/s3-bucket/coverage.ts';
import { formatCopyFaults } from '../../data/store.ts';

/** Evidence that the objects written in the standby have been copied home. S3's metrics cover only new objects. */
export interface BackfillEvidence {
  /**
   * True if every relevant replication rule has metrics from before users left home. This stands in for the rule's
   * creation time, which S3 does not expose.
   */
  readonly doRulesPredateMove: Observed<boolean>;
  /** The newest job for this bucket and operation. Undefined if there is none. */
  readonly job: Observed<CopyJob | undefined>;
  /** Set if the job may have succeeded by copying to a third bucket alone, before S3 applied the rules to home. */
  readonly doRulesPredateJob?: Observed<boolean> | undefined;
  /** The ARN of the KMS key that copies get at home. Left out if it was not read. */
  readonly replicaKeyArn?: string | undefined;
}

/** A new rule's metrics can take 15 minutes to begin. With a third bucket, only a later job counts. */
const METRICS_WAIT_MINUTES = 20;

interface CopyContext {
  /** `from` is the region that has the objects, and `to` is the region that may lack some. */
  readonly from: string;
  readonly to: string;
  /** The earliest time at which users may have written in `from`, UTC, ISO 8601. Undefined if unknown. */
  readonly earliestWriteAt: string | undefined;
  readonly operationId: string;
  readonly accountId: string;
}

/** Why a bucket's objects may be missing at home. With `commands`, people have to act. */
interface CopyGap {
  readonly why: string;
  readonly commands?: readonly string[];
}

/**
 * Returns why home may lack objects that users wrote in the standby, or undefined if a replication rule or a batch job
 * has copied them all. A rule copies only objects that are written after its creation.
 */
export function findCopyGap(
  bucket: BucketObserved,
  evidence: BackfillEvidence | undefined,
  context: CopyContext,
): CopyGap | undefined {
  const { source, destination, rules } = bucket;
  if (!rules.known) return { why: rules.why };

  const { from, to, accountId, operationId, earliestWriteAt } = context;
  const createJobCommand = formatBatchJobCommand(source, {
    region: from,
    account: accountId,
    owner: operationId,
    createdAfter: earliestWriteAt,
    includesCopied: copiesToThirdBucket(bucket),
  });
  const wait_minutes = copiesToThirdBucket(bucket) ? METRICS_WAIT_MINUTES : 5;

  const faults = listCopyFaults(bucket).filter((fault) => causesMissingObjects(fault) && fault.kind !== 'failed');
  if (faults.length > 0) {
    const restoreHint = faults.some(({ kind }) => kind === 'archive')
      ? ' No job replaces archived copies: restore them.'
      : '';
    return {
      why: `${formatCopyFaults(faults)}, so ${to} lacks new objects.${restoreHint} Run the first command in the thread: it adds a rule, whose role must be allowed to use the KMS keys of both buckets. Wait ${wait_minutes} minutes until S3 applies it, run the second command, then press Retry`,
      commands: [
        formatReplicationRuleCommand(bucket, from, evidence?.replicaKeyArn ?? 'REPLICA_KEY_ARN'),
        createJobCommand,
      ],
    };
  }

  if (evidence === undefined) return { why: `Muster does not know whether ${source} was copied before` };
  const { doRulesPredateMove, job } = evidence;
  const failedCopyCount = bucket.failedCopies.known ? bucket.failedCopies.value.count : 0;
  const failedCopiesGap = {
    why: `S3 could not copy ${formatObjectCount(failedCopyCount)} from ${source} to ${destination}. Remove the cause, run the command in the thread, then press Retry`,
    commands: [createJobCommand],
  };
  if (job.known && job.value !== undefined) {
    return (
      findJobProblem(job.value, bucket, context, createJobCommand) ??
      findEarlyJob(evidence, bucket, createJobCommand) ??
      (failedCopyCount > 0 ? failedCopiesGap : undefined)
    );
  }

  if (!doRulesPredateMove.known) return { why: doRulesPredateMove.why };
  if (doRulesPredateMove.value && failedCopyCount === 0) return undefined;
  if (!job.known) return { why: `Muster does not know the jobs that copy ${source} (${job.why})` };
  if (failedCopyCount > 0) return failedCopiesGap;
  return {
    why: `S3 has no measurement of the rule from ${source} to ${destination} from before users left ${to}. A newer rule does not copy older objects, and no job has copied them. When the rule is ${wait_minutes} minutes old, run the command in the thread, then press Retry`,
    commands: [createJobCommand],
  };
}

function findEarlyJob(
  { doRulesPredateJob }: BackfillEvidence,
  { source, destination }: BucketObserved,
  createJobCommand: string,
): CopyGap | undefined {
  if (doRulesPredateJob === undefined) return undefined;
  if (!doRulesPredateJob.known) return { why: doRulesPredateJob.why };
  if (doRulesPredateJob.value) return undefined;
  return {
    why: `the job may have copied ${source} only to a third bucket, because S3 has no earlier metrics of the rule to ${destination}. When that rule has had metrics enabled for ${METRICS_WAIT_MINUTES} minutes, run the command in the thread, then press Retry`,
    commands: [createJobCommand],
  };
}

const UNSUCCESSFUL_JOB_STATUSES = ['Failed', 'Failing', 'Cancelled', 'Cancelling'];

function findJobProblem(
  { id, status, attemptedCount, failedCount }: CopyJob,
  { source }: BucketObserved,
  { from, accountId }: CopyContext,
  createJobCommand: string,
): CopyGap | undefined {
  const describeCommand = `aws s3control describe-job --region ${from} --account-id ${accountId} --job-id ${id} --query 'Job.[Status,ProgressSummary,FailureReasons]'`;
  const jobPhrase = `the job ${id}, which copies ${source},`;
  if (status === 'Complete' && failedCount === 0 && attemptedCount > 0) return undefined;
  if (status === 'Complete' && failedCount > 0) {
    return {
      why: `${jobPhrase} is complete, but could not copy ${failedCount} of ${attemptedCount} objects. Remove the cause, run the command in the thread, then press Retry`,
      commands: [createJobCommand],
    };
  }
  if (UNSUCCESSFUL_JOB_STATUSES.includes(status) || status === 'Complete') {
    return {
      why: `${jobPhrase} is ${status} with ${formatObjectCount(attemptedCount - failedCount)} copied. The first command in the thread shows why. A job that found no object proves nothing: it takes only what a rule selects, and a new rule needs some minutes. Remove the cause, run the second command, then press Retry. Skip only after you have compared both buckets`,
      commands: [describeCommand, createJobCommand],
    };
  }
  return {
    why: `Muster continues when S3 has copied ${source}. The job ${id} is ${status}: ${formatObjectCount(attemptedCount)} tried, ${failedCount} failed`,
    commands: [describeCommand],
  };
}
