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
const MAX_HELD_BATCHES = 10;
/** The batches that all queues together have in flight. Each takes a socket, and up to 10 MiB. */
const LOOP_COUNT = 12;
const batches = createLimiter(LOOP_COUNT);

/**
 * Jobs that Muster has received, and could not finish. It keeps them hidden, and tries again from its memory, because
 * each further receive would bring them closer to the dead-letter queue. If that memory is lost, they become visible.
 */
export interface HeldBatch {
  readonly jobs: readonly Job[];
  readonly until_ms: number;
}

/** The jobs whose copy was accepted, until they are deleted. Only the deletion is repeated, also after another receive. */
const copiedIds = new Set<string>();
const isCopied = ({ id }: Job): boolean => copiedIds.has(id);

interface Carry {
  readonly source: QueueClient;
  readonly target: QueueClient;
  readonly visibleCount: number;
  readonly batchSize: number;
  readonly held: readonly HeldBatch[];
  readonly isOfDrill: (sent_ms: number) => boolean;
  readonly runStart_ms: number;
}

interface CarryResult {
  sent: number;
  drillJobCount: number;
  readonly failures: QueueFailure[];
  readonly held: HeldBatch[];
}

/** Moves messages until the queue is empty, or the run's time is up. A message is deleted only after its copy was accepted. */
export async function carryJobs(carry: Carry): Promise<CarryResult> {
  const { source, visibleCount, batchSize, runStart_ms } = carry;
  const result: CarryResult = { sent: 0, drillJobCount: 0, failures: [], held: [] };
  let failedBatchCount = 0;
  let receivedCount = 0;

  /** Returns whether more messages are likely to wait. */
  const carryNext = (maxCount: number): Promise<boolean> =>
    batches.run(async () => {
      if (Date.now() > runStart_ms + RECEIVE_UNTIL_S * 1000) return false;
      const received = await source.receive(maxCount, RECEIVED_FOR_S);
      const failures = received.ok ? await carryBatch(received.value, carry, result) : [received.failure];
      const count = received.ok ? received.value.length : 0;
      recordFailures(failures);
      receivedCount += count;
      return count === maxCount || (count > 0 && receivedCount < visibleCount);
    });
  const recordFailures = (failures: readonly QueueFailure[]): void => {
    result.failures.push(...failures);
    if (failures.some(({ isOfMessage }) => !isOfMessage)) failedBatchCount += 1;
  };

  for (const { jobs } of carry.held.filter(({ until_ms }) => until_ms > runStart_ms + RECEIVED_FOR_S * 1000))
    recordFailures(await batches.run(() => carryBatch(jobs, carry, result)));

  // One message tries the way first, so that a refusal costs the others no receive.
  if (failedBatchCount > 0 || visibleCount === 0 || !(await carryNext(1)) || failedBatchCount > 0) return result;

  const loop = async (): Promise<void> => {
    while (failedBatchCount < LOOP_COUNT && (await carryNext(batchSize)));
  };
  await Promise.all(Array.from({ length: Math.min(LOOP_COUNT, Math.ceil(visibleCount / 50)) }, loop));
  return result;
}

/** Sends the jobs of one receive in their order, deletes those that were accepted, and holds the others. */
async function carryBatch(
  jobs: readonly Job[],
  { source, target, isOfDrill, runStart_ms }: Carry,
  result: CarryResult,
): Promise<readonly QueueFailure[]> {
  const failures: QueueFailure[] = [];
  const realJobs = jobs.filter(({ sent_ms }) => !isOfDrill(sent_ms));
  result.drillJobCount += jobs.length - realJobs.length;

  let unsent = realJobs.filter((job) => !isCopied(job));
  while (unsent.length > 0 && Date.now() < runStart_ms + SEND_UNTIL_S * 1000) {
    const batch = chooseBatch(unsent);
    const refusals = await target.send(batch);
    for (const job of batch) if (!refusals.has(job)) copiedIds.add(job.id);
    result.sent += batch.length - refusals.size;
    failures.push(...refusals.values());

    const stoppedGroups = [...refusals.keys()].flatMap(({ fifoGroup }) => fifoGroup ?? []);
    unsent = unsent.filter((job) => !batch.includes(job) && !stoppedGroups.includes(job.fifoGroup ?? ''));
  }

  const undeleted = await source.delete(jobs.filter(isCopied));
  const left = jobs.filter((job) => !isCopied(job) || undeleted.has(job));
  for (const job of jobs) if (!undeleted.has(job)) copiedIds.delete(job.id);
  const until_ms = Date.now() + HELD_FOR_S * 1000;
  // All or none, because the first job of a FIFO group must not come after the held ones.
  if (left.length > 0 && result.held.length < MAX_HELD_BATCHES && (await source.hide(left, HELD_FOR_S)).size === 0)
    result.held.push({ jobs: left, until_ms });
  return [...failures, ...undeleted.values()];
}
