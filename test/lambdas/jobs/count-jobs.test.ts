import { afterEach, expect, test, vi } from 'vitest';
import { withWaitingJobs } from '../../../lambdas/jobs/count-jobs.ts';
import { buildTopology, HOME } from '../../core/fixture.ts';
import { SHOP_WITH_QUEUE } from '../../core/jobs.ts';
import { answerInTurn, clientError, fakeAws } from '../aws.ts';

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

const APP = { ...SHOP_WITH_QUEUE, queues: ['orders', 'mails'].map((name) => ({ home: name, standby: name })) };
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

  const { waitingJobs } = await withWaitingJobs(APP, 'home', Promise.resolve(buildTopology('healthy')));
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

  const pending = withWaitingJobs({ ...APP, queues }, 'home', Promise.resolve(buildTopology('healthy')));
  await vi.advanceTimersByTimeAsync(10_000);
  const { waitingJobs, deadLetters } = await pending;
  expect([waitingJobs?.count, deadLetters]).toEqual([246, { [`arn:aws:sqs:${HOME}:1:empty-dlq`]: 0 }]);
});

test('a rescue does not wait for the count', async () => {
  vi.useFakeTimers();
  const hang = () => new Promise<object>(() => undefined);
  fakeAws({ GetQueueUrl: hang, GetQueueAttributes: hang });
  const topology = buildTopology('lost');

  await expect(withWaitingJobs(APP, 'home', Promise.resolve(topology))).resolves.toBe(topology);
});
