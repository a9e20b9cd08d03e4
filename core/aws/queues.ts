import type { ApplicationConfig } from '../base/config/schema.ts';
import { isDenialCode } from '../base/observed.ts';
import { createWildcardMatcher } from '../base/wildcards.ts';

/** SQS takes 1 MiB in one call (API reference, SendMessageBatch). */
const MAX_BATCH_BYTES = 1_000_000;

/**
 * Returns the jobs for the next call. It has only the first job of each FIFO group, because a batch may fail in part,
 * and a later job would then overtake the refused one.
 */
export function chooseBatch<Job extends { readonly bytes: number; readonly fifoGroup: string | undefined }>(
  jobs: readonly Job[],
): readonly Job[] {
  const firsts = jobs.filter(
    (job) => job.fifoGroup === undefined || job === jobs.find(({ fifoGroup }) => fifoGroup === job.fifoGroup),
  );
  let bytes = 0;
  return firsts.filter((job, index) => {
    bytes += job.bytes;
    return index === 0 || bytes <= MAX_BATCH_BYTES;
  });
}

/** Why jobs do not follow. One that may pass by itself is reported only after it has lasted. */
export interface JobObstacle {
  readonly cause: string;
  readonly fix: string;
  readonly mayPass: boolean;
}

/** A bucket's ARN has no region and no account, and policies often have wildcards in their places. */
const listBuckets = (policy: string): readonly string[] => policy.match(/(?<=:s3:\*?:\*?:)[\w.-]+(?=")/g) ?? [];

/**
 * Returns the obstacle if both queues get each job: their policies admit the same topic, or the two sides of a
 * replicated bucket, which reports a copy as a new object too.
 */
export function findSharedSender(
  app: Pick<ApplicationConfig, 'data'>,
  sourcePolicy: string,
  targetPolicy: string,
): JobObstacle | undefined {
  // S3 notifies only a queue in its bucket's region, so each policy must admit another side.
  const [sourceBuckets, targetBuckets] = [listBuckets(sourcePolicy), listBuckets(targetPolicy)];
  const isFedBy = (source: string, target: string): boolean =>
    sourceBuckets.includes(source) && targetBuckets.includes(target);
  const bucket = (app.data ?? [])
    .filter((store) => 'standby' in store)
    .find(({ home, standby }) => isFedBy(home, standby) || isFedBy(standby, home));
  if (bucket !== undefined) {
    const cause = `the replicated bucket ${bucket.home} feeds both queues, and its jobs would run twice`;
    return { cause, fix: 'Remove the pair from queues in muster.yaml', mayPass: false };
  }

  const listTopics = (policy: string): readonly string[] => policy.match(/arn:[\w*-]+:sns:[\w*:.-]+/g) ?? [];
  const topic = listTopics(sourcePolicy).find((one) =>
    listTopics(targetPolicy).some((other) => createWildcardMatcher(one)(other) || createWildcardMatcher(other)(one)),
  );
  if (topic === undefined) return undefined;
  const fix = 'If it does, remove the pair from queues in muster.yaml. If not, name the exact topic in each policy';
  return { cause: `the topic ${topic} may feed both queues, and its jobs would run twice`, fix, mayPass: false };
}

/** A topic's ARN with a wildcard does not prove that the other queue has the same jobs. */
const WILDCARD_PATTERN = /arn:(?=[^"]*\*)[^":]*:sns:[^"]*/g;

/** Returns whether the policies of two queues prove that both get each job. */
export function areFedAlike(app: Pick<ApplicationConfig, 'data'>, policies: readonly (string | undefined)[]): boolean {
  const [one = '', other = ''] = policies.map((policy) => policy?.replaceAll(WILDCARD_PATTERN, ''));
  return findSharedSender(app, one, other) !== undefined;
}

/** A call or an entry that SQS did not accept. It has no text, because SQS's text may quote a message. */
export interface QueueFailure {
  readonly region: string;
  /** Undefined if SQS did not answer. */
  readonly code: string | undefined;
  readonly mayPass: boolean;
  /** True if it concerns one message, so that others may pass. */
  readonly isOfMessage: boolean;
}

export function describeQueueFailure({ region, code, mayPass, isOfMessage }: QueueFailure): JobObstacle {
  const chooseFix = (): string => {
    if (code === undefined || mayPass) return 'See AWS Health for that region';
    if (/kms/i.test(code)) return 'Enable the queue’s KMS key, and let its policy admit the reconciler’s role';
    if (/DoesNotExist|NonExistent/.test(code)) return 'Create the queue there, or correct queues in muster.yaml';
    if (isOfMessage && !isDenialCode(code)) return 'Give both queues the same MaximumMessageSize, or move it yourself';
    return 'Deploy all of Muster’s stacks, and let the queue’s policy admit the reconciler’s role';
  };
  const answer = code === undefined ? 'does not answer' : `${isOfMessage ? 'refuses a job with' : 'answers'} ${code}`;
  return { cause: `SQS in ${region} ${answer}`, fix: chooseFix(), mayPass };
}
