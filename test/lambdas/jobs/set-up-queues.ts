import { expect, vi } from 'vitest';
import type { JobsNote } from '../../../core/events/notes.ts';
import { forwardMessages } from '../../../lambdas/jobs/forward-messages.ts';
import { loadRecentOperations } from '../../../lambdas/ledger/recent-operations.ts';
import { AwsError, type Call } from '../../../simulator/aws/service.ts';
import type { Queue } from '../../../simulator/aws/services/sqs/queue.ts';
import { createSqs } from '../../../simulator/aws/services/sqs/sqs.ts';
import type { Clock } from '../../../simulator/clock.ts';
import { seeded } from '../../../simulator/random.ts';
import { getShop, HOME, STANDBY } from '../../core/fixture.ts';
import { withFacts } from '../../core/jobs.ts';
import { AWAY } from '../../core/placed.ts';
import { clientError, fakeAws } from '../aws.ts';
import { approvedAt, fenceStepDone, noReturnAt, operationEnded } from '../reconciler/operations.ts';
import { setUpReconciler } from '../reconciler/set-up-reconciler.ts';
import { stubPlacement } from '../stub-placement.ts';

const PROMOTED = [...approvedAt(60), fenceStepDone('fenced', 70), noReturnAt(80), operationEnded('succeeded', 400)];
export const START_S = 500;

/** A long poll on an empty queue passes its time at once. */
const clock = {
  now_ms: () => Date.now(),
  after: (delay_ms: number, wake: () => void) => {
    vi.setSystemTime(Date.now() + delay_ms);
    queueMicrotask(wake);
    return { cancel: () => undefined };
  },
} as Clock;

let queueCount = 0;

export interface Options {
  readonly isFifo?: boolean;
  /** What the plan has recorded. Without it, an earlier release has made the move. */
  readonly earlierDeadLetters?: number | 'uncounted';
}

/** Sets up a promoted application, whose queues are the simulator's. A job becomes a dead letter after three receives. */
export async function setUp({ isFifo = false, earlierDeadLetters }: Options = {}) {
  // The forwarder remembers each copy by its message's id, and each queue by its name.
  queueCount += 1;
  const random = seeded(`queues ${queueCount}`);
  const sqs = createSqs({ clock, random, accountId: '111122223333', identities: { principalArn: () => '' } });
  const name = `orders-${queueCount}${isFifo ? '.fifo' : ''}`;
  const deadLetters = sqs.seedQueue(HOME, `dead-${name}`);
  const RedrivePolicy = JSON.stringify({ deadLetterTargetArn: deadLetters.arn, maxReceiveCount: 3 });
  const [home, standby] = [sqs.seedQueue(HOME, name, 0, { RedrivePolicy }), sqs.seedQueue(STANDBY, name)];

  /** `after` is thrown although the call has had its effect. */
  const faults: Record<string, { before?: Error; after?: Error } | undefined> = {};
  const answers = Object.entries(sqs.service.operations).map(([action, operation]) => [
    action,
    async (input: object, { region }: { region: string }) => {
      try {
        const fault = faults[`${region} ${action}`];
        const answer = fault?.before ?? (await operation(input, { region, clock, random } as Call));
        return fault?.after ?? answer;
      } catch (error) {
        return error instanceof AwsError ? clientError(error.code) : error;
      }
    },
  ]);
  const calls = fakeAws(Object.fromEntries(answers));
  stubPlacement(AWAY);

  const { world, listNewEvents, setTime } = await setUpReconciler(PROMOTED, START_S);
  const app = { ...getShop(), queues: [{ home: name, standby: name }] };
  const counts = typeof earlierDeadLetters === 'number' ? { [deadLetters.arn]: earlierDeadLetters } : {};
  const loadHistory = async () => {
    const history = { name: 'shop', app, ...(await loadRecentOperations(world.ledger, 'shop')) };
    if (earlierDeadLetters === undefined) return history;
    return { ...history, operations: history.operations.map((move) => withFacts(move, { deadLetters: counts })) };
  };

  /** Runs the forwarder once a minute. */
  const run = async (minutes = 1): Promise<void> => {
    for (let minute = 0; minute < minutes; minute += 1) {
      const now_ms = Date.now();
      setTime(now_ms);
      const results = await forwardMessages([await loadHistory()], { ...world, now_ms }, Promise.resolve());
      expect(results.filter(({ status }) => status === 'rejected')).toEqual([]);
      vi.setSystemTime(now_ms + 61_000);
    }
  };
  const listNotes = (): JobsNote[] =>
    listNewEvents().flatMap(({ type, data }) => (type === 'step-noted' && data.note.kind === 'jobs' ? data.note : []));
  const listNews = (): string[] => listNotes().flatMap(({ isNews, words }) => (isNews ? words : []));

  return { home, standby, deadLetters, faults, calls, world, loadHistory, run, listNotes, listNews };
}

export const listBodies = (queue: Queue): string[] => queue.list().map(({ body }) => body);

/** Adds `job-0` and so on. In a FIFO queue, they are dealt to the groups in turn. */
export function addJobs(queue: Queue, count: number, groupCount = 3): string[] {
  return Array.from({ length: count }, (_, index) => {
    const order = queue.isFifo && { MessageGroupId: `g${index % groupCount}`, MessageDeduplicationId: `${index}` };
    return queue.send({ MessageBody: `job-${index}`, ...order }).body;
  });
}
