import { afterEach, describe, expect, test, vi } from 'vitest';
import { toDiscoveredSubject } from '../../../cli/audit/sources.ts';
import { addDetails } from '../../../cli/discover/account/read-details.ts';
import { AccountReader } from '../../../cli/discover/account/reader.ts';
import { draftApplications } from '../../../cli/discover/draft.ts';
import { renderConfig } from '../../../cli/discover/write/write.ts';
import { clientError, fakeAws } from '../../lambdas/aws.ts';
import { ANSWERS, aliasRecord, arn, getBalancerHost, HOME, inBoth, type Part, STANDBY } from '../terraform-shapes.ts';
import { app, discover, site, task } from './accounts.ts';

afterEach(() => vi.restoreAllMocks());

const url = (region: string, name: string, account = '111122223333'): string =>
  `https://sqs.${region}.amazonaws.com/${account}/${name}`;

/** The application's variables. Each has its queues in home, and then those in the standby. */
function appWith(queues: Readonly<Record<string, readonly [string, string]>>): Part[] {
  const toVariables = (region: string, index: 0 | 1) =>
    Object.fromEntries(
      Object.entries(queues).map(([variable, names]) => [
        variable,
        names[index].replace(/[^,]+/g, (name) => url(region, name)),
      ]),
    );
  return app(toVariables(HOME, 0), toVariables(STANDBY, 1));
}

const mapping = (name: string, queue: string, isOnInBoth = false): Part[] =>
  inBoth((region) => [
    [
      'aws_lambda_event_source_mapping',
      {
        uuid: `0000000${region === HOME ? 1 : 2}-0000-4000-8000-000000000000`,
        function_arn: arn('lambda', region, `function:${name}`),
        event_source_arn: arn('sqs', region, `${queue}-${region}`),
        enabled: isOnInBoth || region === HOME,
      },
    ],
  ]);

/** Returns each application's pairs as text, and fails unless the draft is a valid file. */
async function draftQueues(...parts: readonly Part[]) {
  const found = await discover(...parts);
  const { text, problems } = renderConfig(found.drafts, ANSWERS, found);
  expect(problems).toEqual([]);
  const entries = found.drafts.map(({ name, queues = [] }) => [
    name,
    queues.map((one) => `${one.home}>${one.standby}`),
  ]);
  return { text, queues: Object.fromEntries(entries), workerCount: found.drafts[0]?.workers.length };
}

test.each<[string, Parameters<typeof appWith>[0], readonly string[]]>([
  ['different names', { JOBS: ['jobs-a', 'jobs-b'] }, ['jobs-a>jobs-b']],
  ['FIFO queues', { JOBS: ['jobs.fifo', 'jobs.fifo'] }, ['jobs.fifo>jobs.fifo']],
  ['a name that YAML takes for a number', { JOBS: ['2024', 'null'] }, ['2024>null']],
  ['two variables for one queue', { A: ['jobs', 'jobs'], B: ['jobs', 'jobs'] }, ['jobs>jobs']],
  ['a list in another order', { ALL: ['a,b', 'b,a'] }, ['a>a', 'b>b']],
  ['a list with other names', { ALL: ['a1,b1', 'a2,b2'] }, ['a1>a2', 'b1>b2']],
  ['lists of different lengths', { ALL: ['a1,b1', 'b2'] }, []],
  [
    'regional names in another order',
    { JOBS: ['mail-euw1,orders-euw1', 'orders-euc1,mail-euc1'] },
    ['mail-euw1>mail-euc1', 'orders-euw1>orders-euc1'],
  ],
  [
    'regional names, of which the standby lacks one',
    { JOBS: ['mail-euw1,orders-euw1', 'orders-euc1'] },
    ['orders-euw1>orders-euc1'],
  ],
  [
    'regional names in the same order',
    { JOBS: ['mail-euw1,orders-euw1', 'mail-euc1,orders-euc1'] },
    ['mail-euw1>mail-euc1', 'orders-euw1>orders-euc1'],
  ],
  ['a queue in home only', { JOBS: ['jobs', ''] }, []],
  ['dead-letter queues', { DLQ_URL: ['failed', 'failed'], OTHER: ['jobs-dead-letter', 'jobs-dead-letter'] }, []],
])('variables with %s', async (_, variables, pairs) => {
  expect((await draftQueues(...appWith(variables))).queues).toEqual({ app: pairs });
});

test.each<[string, string, string]>([
  ['in another account', url(HOME, 'jobs', '444455556666'), url(STANDBY, 'jobs', '444455556666')],
  ['that both regions share', url(HOME, 'jobs'), url(HOME, 'jobs')],
])('a queue %s is not drafted', async (_, home, standby) => {
  expect((await draftQueues(...app({ JOBS: home }, { JOBS: standby }))).queues).toEqual({ app: [] });
});

test.each<[string, Parameters<typeof appWith>[0], number]>([
  ['only one of it and its twin a is a FIFO queue', { A: ['a.fifo', 'a'] }, 0],
  ['its twin may be a or b', { A: ['a', 'a'], B: ['a', 'b'] }, 0],
  ['its twin a is also that of a', { A: ['a', 'a'], B: ['b', 'a'] }, 1],
  [
    'the queue q20 behind: an application lists at most 20 queues',
    Object.fromEntries(Array.from({ length: 21 }, (_, index) => [`Q${index}`, [`q${index}`, `q${index}`] as const])),
    20,
  ],
])('a NOTE names a queue that is left out: %s', async (note, variables, count) => {
  const { text, queues } = await draftQueues(...appWith(variables));
  expect(queues.app).toHaveLength(count);
  expect(text).toMatch(new RegExp(`# NOTE: a move would leave the jobs of .*${note}`));
});

test('a mapping’s sources are a pair, which is no longer said to stay behind', async () => {
  const queues = inBoth((region) =>
    [`jobs-${region}`, 'other'].map((name): Part => ['aws_sqs_queue', { region, name }]),
  );
  const { text } = await draftQueues(...app(), ...mapping('mail', 'jobs'), ...queues);
  expect(text).toContain(`- { home: jobs-${HOME}, standby: jobs-${STANDBY} }`);
  expect(text).toContain(`does not move the SQS queues other in ${HOME}, other in ${STANDBY}:`);
});

const toPolicy = (source: string): string => JSON.stringify({ Condition: { ArnLike: { 'aws:SourceArn': source } } });
const getBucket = (region: string): string => `files-${region}`;

const SOURCES: Readonly<Record<string, readonly [(region: string) => string, boolean]>> = {
  'a topic in each region': [(region) => arn('sns', region, 'mail'), true],
  'one topic': [() => arn('sns', HOME, 'mail'), false],
  'a replicated bucket': [(region) => `arn:aws:s3:::${getBucket(region)}`, false],
};

describe.each(Object.entries(SOURCES))(
  'a consumer that is on in both regions, and is fed by %s',
  (_, [getSource, moves]) => {
    const parts = [
      ...app(),
      ...mapping('mail', 'jobs', true),
      ...inBoth((region): Part[] => [['aws_s3_bucket', { region, bucket: getBucket(region) }]]),
      [
        'aws_s3_bucket_replication_configuration',
        {
          region: HOME,
          bucket: getBucket(HOME),
          rule: [{ status: 'Enabled', destination: [{ bucket: `arn:aws:s3:::${getBucket(STANDBY)}` }] }],
        },
      ] satisfies Part,
    ];
    const expected = moves
      ? { workerCount: 1, queues: { app: [`jobs-${HOME}>jobs-${STANDBY}`] } }
      : { workerCount: 0, queues: { app: [] } };

    test.each(['aws_sqs_queue', 'aws_sqs_queue_policy'])(
      `is ${moves ? 'drafted' : 'left alone'} by %s`,
      async (type) => {
        const policies = inBoth((region): Part[] => {
          const name = `jobs-${region}`;
          return [[type, { region, name, queue_url: url(region, name), policy: toPolicy(getSource(region)) }]];
        });
        expect(await draftQueues(...parts, ...policies)).toMatchObject(expected);
      },
    );

    test(`is ${moves ? 'drafted' : 'left alone'} by the account’s policies`, async () => {
      fakeAws({
        GetQueueUrl: ({ QueueName }: { QueueName: string }) => ({ QueueUrl: QueueName }),
        GetQueueAttributes: ({ QueueUrl }: { QueueUrl: string }) => ({
          Attributes: { Policy: toPolicy(getSource(QueueUrl.replace('jobs-', ''))) },
        }),
      });
      const [draft] = draftApplications(await addDetails((await discover(...parts)).inventory, new AccountReader()));
      expect([draft?.workers.length, draft?.queues?.length]).toEqual(moves ? [1, 1] : [0, 0]);
    });
  },
);

const REDRIVE = JSON.stringify({ deadLetterTargetArn: arn('sqs', HOME, 'failed'), maxReceiveCount: 3 });
const WITH_FAILED = appWith({ JOBS: ['jobs', 'jobs'], FAILED: ['failed', 'failed'], GONE: ['gone', 'gone'] });

test.each(['aws_sqs_queue', 'aws_sqs_queue_redrive_policy'])('%s shows a dead-letter queue', async (type) => {
  const { queues } = await draftQueues(...WITH_FAILED, [type, { region: HOME, name: 'jobs', redrive_policy: REDRIVE }]);
  expect(queues.app).toEqual(['jobs>jobs', 'gone>gone']);
});

test('the account’s redrive policies show a dead-letter queue', async () => {
  fakeAws({
    GetQueueUrl: ({ QueueName }: { QueueName: string }) =>
      QueueName === 'gone' ? clientError('QueueDoesNotExist') : { QueueUrl: QueueName },
    GetQueueAttributes: ({ QueueUrl }: { QueueUrl: string }) =>
      QueueUrl === 'jobs' ? { Attributes: { RedrivePolicy: REDRIVE } } : {},
  });
  const reader = new AccountReader();
  const [draft] = draftApplications(await addDetails((await discover(...WITH_FAILED)).inventory, reader));
  expect(draft?.queues?.map(({ home }) => home)).toEqual(['jobs', 'gone']);
  expect(reader.failedReads).toEqual([]);
});

const toJobs = (region: string) => ({ JOBS: url(region, `jobs-${region}`) });
const SENDERS = ['shop', 'mail'].flatMap((name) => [
  ...inBoth((region) => site(region, name, toJobs(region))),
  aliasRecord(`${name}.desk.example`, getBalancerHost(HOME, name)),
]);

test.each<[string, readonly Part[]]>([
  ['a mapping', mapping('mail-send', 'jobs')],
  [
    'a worker',
    inBoth((region) => task(region, 'mail-cluster/send', toJobs(region), { desired_count: Number(region === HOME) })),
  ],
])('a queue of two applications goes to the one with %s for it', async (_, consumer) => {
  const { queues, text } = await draftQueues(...SENDERS, ...consumer);
  expect(queues).toEqual({ shop: [], mail: [`jobs-${HOME}>jobs-${STANDBY}`] });
  expect(text).toContain(`# NOTE: its queue jobs-${HOME} moves with mail\n  shop:`);
});

test('if no application is seen to consume a shared queue, both get the line to paste', async () => {
  const { queues, text } = await draftQueues(...SENDERS);
  expect(queues).toEqual({ shop: [], mail: [] });
  expect(text.split(`add { home: jobs-${HOME}, standby: jobs-${STANDBY} } to queues`)).toHaveLength(3);
});

test('an audit says what it assumes of the queues', async () => {
  const found = await discover(...appWith({ JOBS: ['jobs', 'jobs'] }));
  const assumed = found.drafts.flatMap((draft) => toDiscoveredSubject(draft, found).assumed);
  expect(assumed).toContain('the consumers of its queues move with it, so that waiting jobs can follow');
  expect(assumed.join()).not.toContain('what was found');
});
