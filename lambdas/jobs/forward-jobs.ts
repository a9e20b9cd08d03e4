import { chooseBatch, type QueueFailure } from '../../core/aws/queues.ts';
import type { Job, QueueClient } from '../aws/queues.ts';
import { createLimiter } from '../base/limiter.ts';

/** The seconds of a run after which no batch is begun, and no copy is sent. The function times out after a minute. */
const RECEIVE_UNTIL_S = 30;
const SEND_UNTIL_S = 35;
/** Longer than a run, so that no other run or consumer gets a message before it is deleted. */
const RECEIVED_FOR_S = 60;
/** Covers the next run, which may begin two minutes later. */
const HELD_FOR_S = 180;

/** The batches that all queues together have in flight. Each takes a socket. */
const LOOP_COUNT = 12;
const batches = createLimiter(LOOP_COUNT);

/** SQS's largest message (API reference, SendMessage). Nothing tells a job's size before it is received. */
const MAX_JOB_BYTES = 1024 * 1024;
/** For all queues together. The SDK and the garbage that waits for its collection take several times as much. */
const bytesInFlight = createLimiter(32 * MAX_JOB_BYTES);
const MAX_HELD_BYTES = 20 * MAX_JOB_BYTES;
/** For each queue, because a run retries them one after the other. */
const MAX_HELD_BATCHES = 10;
/** More than a run can forward. They take about 5 MB. */
const MAX_COPIED_IDS = 50_000;

/**
 * Jobs that Muster has received, and could not finish. It keeps them hidden, and tries again from its memory, because
 * each further receive would bring them closer to the dead-letter queue. If that memory is lost, they become visible.
 */
interface HeldBatch {
  readonly key: string;
  readonly jobs: readonly Job[];
  readonly until_ms: number;
}
const heldBatches = new Set<HeldBatch>();

/** The jobs whose copy was accepted, until they are deleted. Only the deletion is repeated, also after another receive. */
const copiedIds = new Set<string>();
const isCopied = ({ id }: Job): boolean => copiedIds.has(id);

/** Forgets the oldest ids, because Muster never sees a job again that has expired, or that someone else has deleted. */
function rememberCopy({ id }: Job): void {
  copiedIds.add(id);
  if (copiedIds.size <= MAX_COPIED_IDS) return;

  const [oldestId = ''] = copiedIds;
  copiedIds.delete(oldestId);
}

const sumBytes = (jobs: readonly Job[]): number => jobs.reduce((sum, { bytes }) => sum + bytes, 0);

/** Returns the batches that are held for a queue. */
export const listHeldBatches = (key: string): readonly HeldBatch[] =>
  [...heldBatches].filter((batch) => batch.key === key);

/** Forgets the batches that may become visible during this run, also those of queues that are no longer forwarded. */
export function forgetExpiredBatches(runStart_ms: number): void {
  for (const batch of heldBatches) if (batch.until_ms <= runStart_ms + RECEIVED_FOR_S * 1000) heldBatches.delete(batch);
}

interface Transfer {
  /** Names the source queue in Muster's memory. */
  readonly key: string;
  readonly source: QueueClient;
  readonly target: QueueClient;
  readonly visibleCount: number;
  readonly batchSize: number;
  readonly isDrillMessage: (sent_ms: number) => boolean;
  readonly runStart_ms: number;
}

interface TransferResult {
  sent: number;
  drillJobCount: number;
  readonly failures: QueueFailure[];
}

/** Moves messages until the queue is empty, or the run's time is up. A message is deleted only after its copy was accepted. */
export async function forwardJobs(transfer: Transfer): Promise<TransferResult> {
  const { key, source, visibleCount, batchSize, runStart_ms } = transfer;
  const result: TransferResult = { sent: 0, drillJobCount: 0, failures: [] };
  let failedBatchCount = 0;
  let receivedCount = 0;
  let largestRecentBytes = 0;

  const recordFailures = (failures: readonly QueueFailure[]): void => {
    result.failures.push(...failures);
    if (failures.some(({ isMessageFault }) => !isMessageFault)) failedBatchCount += 1;
  };

  /** Returns whether more messages are likely to wait. */
  const forwardNext = (maxCount: number): Promise<boolean> =>
    runBatch(maxCount * MAX_JOB_BYTES, async (shrinkTo) => {
      if (Date.now() > runStart_ms + RECEIVE_UNTIL_S * 1000) return false;
      const received = await source.receive(maxCount, RECEIVED_FOR_S);
      const jobs = received.ok ? received.value : [];
      shrinkTo(sumBytes(jobs));
      receivedCount += jobs.length;
      largestRecentBytes = Math.max(0, ...jobs.map(({ bytes }) => bytes));

      recordFailures(received.ok ? await forwardBatch(jobs, transfer, result) : [received.failure]);
      return jobs.length === maxCount || (jobs.length > 0 && receivedCount < visibleCount);
    });

  for (const batch of listHeldBatches(key))
    await runBatch(sumBytes(batch.jobs), async () => {
      const isStillHeld = heldBatches.delete(batch);
      if (isStillHeld) recordFailures(await forwardBatch(batch.jobs, transfer, result));
    });
  if (failedBatchCount > 0 || visibleCount === 0) return result;

  // Every receive counts towards a message's `maxReceiveCount`. If the target queue refuses sends, receiving whole
  // batches would push all of them towards the dead-letter queue. So forward a single message first, as a probe.
  const mayHaveMore = await forwardNext(1);
  if (!mayHaveMore || failedBatchCount > 0) return result;

  const chooseCount = (): number => {
    // A receive from an empty queue takes a second, and should not keep a whole batch's bytes from other queues.
    if (receivedCount === visibleCount) return 1;
    // Large jobs are sent one by one anyway, and an answer with ten of them takes several times its size to parse.
    return Math.max(1, Math.min(batchSize, Math.floor(MAX_JOB_BYTES / largestRecentBytes)));
  };
  const loop = async (): Promise<void> => {
    for (let hasMore = true; hasMore && failedBatchCount < LOOP_COUNT; ) hasMore = await forwardNext(chooseCount());
  };
  await Promise.all(Array.from({ length: Math.min(LOOP_COUNT, Math.ceil(visibleCount / 50)) }, loop));
  return result;
}

const runBatch = <T>(bytes: number, task: (shrinkTo: (bytes: number) => void) => Promise<T>): Promise<T> =>
  batches.run(() => bytesInFlight.run(task, bytes));

/** Sends the jobs of one receive in their order, deletes those that were accepted, and holds the others. */
async function forwardBatch(
  jobs: readonly Job[],
  transfer: Transfer,
  result: TransferResult,
): Promise<readonly QueueFailure[]> {
  const { source, target, isDrillMessage, runStart_ms } = transfer;
  const failures: QueueFailure[] = [];
  const realJobs = jobs.filter(({ sent_ms }) => !isDrillMessage(sent_ms));
  result.drillJobCount += jobs.length - realJobs.length;

  let unsent = realJobs.filter((job) => !isCopied(job));
  while (unsent.length > 0 && Date.now() < runStart_ms + SEND_UNTIL_S * 1000) {
    const batch = chooseBatch(unsent);
    const refusals = await target.send(batch);
    for (const job of batch) if (!refusals.has(job)) rememberCopy(job);
    result.sent += batch.length - refusals.size;
    failures.push(...refusals.values());

    const stoppedGroups = [...refusals.keys()].flatMap(({ fifoGroup }) => fifoGroup ?? []);
    unsent = unsent.filter((job) => !batch.includes(job) && !stoppedGroups.includes(job.fifoGroup ?? ''));
  }

  const undeleted = await source.delete(jobs.filter(isCopied));
  const unfinished = jobs.filter((job) => !isCopied(job) || undeleted.has(job));
  for (const job of jobs) if (!undeleted.has(job)) copiedIds.delete(job.id);
  if (unfinished.length > 0) await hold(unfinished, transfer);
  return [...failures, ...undeleted.values()];
}

/** Holds all of the jobs or none, because the first job of a FIFO group must not come after the held ones. */
async function hold(jobs: readonly Job[], { key, source }: Transfer): Promise<void> {
  const heldBytes = sumBytes([...heldBatches].flatMap((batch) => batch.jobs));
  if (listHeldBatches(key).length >= MAX_HELD_BATCHES || heldBytes + sumBytes(jobs) > MAX_HELD_BYTES) return;

  // Added before the call, so that the batches beside it see its bytes.
  const batch = { key, jobs, until_ms: Date.now() + HELD_FOR_S * 1000 };
  heldBatches.add(batch);
  const refusals = await source.hide(jobs, HELD_FOR_S);
  if (refusals.size > 0) heldBatches.delete(batch);
}
