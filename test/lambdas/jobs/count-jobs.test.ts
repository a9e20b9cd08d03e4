import { afterEach, expect, test, vi } from 'vitest';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { KIND_TRAITS, type OperationKind } from '../../../core/base/kinds.ts';
import { known } from '../../../core/base/observed.ts';
import { addStandbyJobs } from '../../../core/jobs/plan-counts.ts';
import type { Topology } from '../../../core/plan/placement/topology.ts';
import { withWaitingJobs } from '../../../lambdas/jobs/count-jobs.ts';
import type { Ledger } from '../../../lambdas/ledger/ledger.ts';
import { INTERACTIVE_LIMITS } from '../../../lambdas/plan/limits.ts';
import { buildTopology, HOME, STANDBY } from '../../core/fixture.ts';
import { SHOP_WITH_QUEUE } from '../../core/jobs.ts';
import { answerInTurn, clientError, fakeAws, timeoutError } from '../aws.ts';
import { approvedAt, fenceStepDone, operationEnded, timeAt_ms } from '../reconciler/operations.ts';
import { setUpReconciler } from '../reconciler/set-up-reconciler.ts';

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

const NO_LEDGER = {} as Ledger;
/** Only home's queues are counted for it. */
const APP: ApplicationConfig = {
  ...SHOP_WITH_QUEUE,
  queues: ['orders', 'mails'].map((name) => ({ home: name, standby: name })),
  readiness: { leaveOut: [{ check: 'stream-workers', why: 'it is safe' }] },
};
const COUNTED = {
  Attributes: {
    ApproximateNumberOfMessages: '100',
    ApproximateNumberOfMessagesNotVisible: '20',
    ApproximateNumberOfMessagesDelayed: '3',
  },
};

test.each([
  ['includes jobs that are in flight or delayed', COUNTED, { region: HOME, count: 246 }],
  ['is unknown if a queue refuses', clientError('AccessDenied'), undefined],
  ['is unknown if an answer has no numbers', {}, undefined],
])('a plan’s count %s', async (_, secondAnswer, expected) => {
  fakeAws({ GetQueueUrl: { QueueUrl: 'url' }, GetQueueAttributes: answerInTurn(COUNTED, secondAnswer) });

  const { waitingJobs } = await withWaitingJobs(NO_LEDGER, APP, 'home', Promise.resolve(buildTopology('healthy')));
  expect(waitingJobs).toEqual(expected);
});

const withDeadLetterQueue = (name: string) => ({
  Attributes: { ...COUNTED.Attributes, RedrivePolicy: `{"deadLetterTargetArn":"arn:aws:sqs:${HOME}:1:${name}"}` },
});

test.each([
  ['refuses', () => clientError('AccessDenied')],
  ['hangs', () => new Promise<object>(() => undefined)],
])('a dead-letter queue that %s gets no count, and costs no other count', async (_, answer) => {
  vi.useFakeTimers();
  const empty = { Attributes: Object.fromEntries(Object.keys(COUNTED.Attributes).map((name) => [name, '0'])) };
  const queues = ['empty', 'broken'].map((name) => ({ home: name, standby: name }));
  fakeAws({
    GetQueueUrl: ({ QueueName }: { QueueName: string }) => ({ QueueUrl: `https://sqs/1/${QueueName}` }),
    GetQueueAttributes: ({ QueueUrl }: { QueueUrl: string }) => {
      if (QueueUrl.endsWith('/empty-dlq')) return empty;
      return QueueUrl.endsWith('/broken-dlq') ? answer() : withDeadLetterQueue(`${QueueUrl.split('/').at(-1)}-dlq`);
    },
  });

  const pending = withWaitingJobs(NO_LEDGER, { ...APP, queues }, 'home', Promise.resolve(buildTopology('healthy')));
  await vi.advanceTimersByTimeAsync(10_000);
  const { waitingJobs, deadLetters } = await pending;
  expect([waitingJobs?.count, deadLetters]).toEqual([246, { [`arn:aws:sqs:${HOME}:1:empty-dlq`]: 0 }]);
});

test('a rescue does not wait for the count', async () => {
  vi.useFakeTimers();
  const hang = () => new Promise<object>(() => undefined);
  fakeAws({ GetQueueUrl: hang, GetQueueAttributes: hang });
  const topology = buildTopology('lost');

  await expect(withWaitingJobs(NO_LEDGER, SHOP_WITH_QUEUE, 'home', Promise.resolve(topology))).resolves.toBe(topology);
});

const holding = (visible: number, inFlight = 0) => ({
  Attributes: {
    ApproximateNumberOfMessages: `${visible}`,
    ApproximateNumberOfMessagesNotVisible: `${inFlight}`,
    ApproximateNumberOfMessagesDelayed: '0',
  },
});

interface Case {
  readonly kind?: OperationKind;
  readonly keys?: Partial<ApplicationConfig>;
  readonly topology?: Partial<Topology>;
  /** A promote was aborted after its fence, so the standby's jobs follow home. */
  readonly doJobsFollow?: boolean;
}

const FOUND = { topology: { earlier: { filledQueues: ['orders'] } } };

/** Returns why a plan would be refused, if the standby's queue gives this answer. */
async function findUnsafeMove(answer: object, { kind = 'promote', keys, topology, doJobsFollow }: Case) {
  vi.useFakeTimers({ toFake: ['Date'], now: timeAt_ms(500) });
  const fence = doJobsFollow ? [fenceStepDone('fenced', 70)] : [];
  const { world } = await setUpReconciler([...approvedAt(60), ...fence, operationEnded('aborted', 400)], 500);
  fakeAws({
    GetQueueUrl: { QueueUrl: 'url' },
    GetQueueAttributes: (_: object, { region }: { region: string }) => (region === STANDBY ? answer : holding(0)),
  });

  const app = { ...SHOP_WITH_QUEUE, ...keys };
  const observation = Promise.resolve({ ...buildTopology('healthy'), ...topology });
  const counted = await withWaitingJobs(world.ledger, app, KIND_TRAITS[kind].sides.from, observation);
  return addStandbyJobs(kind, app, counted)?.unsafeMove;
}

test.each<[string, object, Case]>([
  ['has got jobs since readiness ran', holding(4), {}],
  ['still has jobs', holding(4), FOUND],
  ['still has jobs, while others follow', holding(4), { ...FOUND, doJobsFollow: true }],
  ['had jobs, which someone is looking at', holding(0, 4), FOUND],
  ['had jobs, and cannot be read', timeoutError(), FOUND],
])('a promote is unsafe if the standby’s queue %s', async (_, answer, change) => {
  expect(await findUnsafeMove(answer, change)).toEqual({
    what: expect.stringContaining(`orders in ${STANDBY}`),
    fix: expect.stringContaining('purge'),
  });
});

test.each<[string, object, Case]>([
  ['has been emptied', holding(0), FOUND],
  ['has only jobs that its own consumer runs', holding(0, 4), {}],
  ['cannot be read, and had no jobs', timeoutError(), {}],
  ['has jobs that follow home', holding(4), { doJobsFollow: true }],
  [
    'has the jobs of users who are there',
    holding(4),
    { topology: { traffic: known({ answer: 'standby', addresses: ['192.0.2.2'] }) } },
  ],
  ['has jobs before a failback', holding(4), { ...FOUND, kind: 'failback' }],
  ['has jobs before a drill', holding(4), { ...FOUND, kind: 'drill' }],
  [
    'is accepted',
    holding(4),
    { ...FOUND, keys: { readiness: { leaveOut: [], accept: [{ name: 'orders', why: 'they may run' }] } } },
  ],
  ['is not checked', holding(4), { ...FOUND, keys: APP }],
  ['is in a mode without the right to count', holding(4), { ...FOUND, keys: { mode: 'drill' } }],
])('nothing is refused if the standby’s queue %s', async (_, answer, change) => {
  expect(await findUnsafeMove(answer, change)).toBeUndefined();
});

test('a silent SQS delays a plan no longer than a lost home does', async () => {
  vi.useFakeTimers();
  fakeAws({ GetQueueUrl: { QueueUrl: 'url' }, GetQueueAttributes: () => new Promise(() => undefined) });

  const pending = withWaitingJobs(NO_LEDGER, SHOP_WITH_QUEUE, 'home', Promise.resolve(buildTopology('healthy')));
  await vi.advanceTimersByTimeAsync(INTERACTIVE_LIMITS.home_ms + 500);
  expect((await pending).standbyQueues).toEqual({ empty: [], filled: [] });
});
