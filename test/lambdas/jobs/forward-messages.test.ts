import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { EMPTY_READINESS } from '../../../core/events/readiness.ts';
import { formatCrossedId } from '../../../core/plan/standby-jobs.ts';
import { forwardMessages } from '../../../lambdas/jobs/forward-messages.ts';
import type { Queue } from '../../../simulator/aws/services/sqs/queue.ts';
import { seeded } from '../../../simulator/random.ts';
import { getShop, HOME, STANDBY } from '../../core/fixture.ts';
import { buildFencedPromote } from '../../core/jobs.ts';
import { AT_HOME, AWAY } from '../../core/placed.ts';
import { clientError, fakeAws, listInputs, timeoutError } from '../aws.ts';
import { operationEnded, timeAt_ms } from '../reconciler/operations.ts';
import { stubPlacement } from '../stub-placement.ts';
import { addJobs, listBodies, START_S, setUp } from './set-up-queues.ts';

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['Date'], now: timeAt_ms(START_S) });
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

const listByGroup = (messages: ReturnType<Queue['list']>) =>
  ['g0', 'g1', 'g2'].map((name) => messages.flatMap(({ body, group }) => (group === name ? body : [])));

test('a copy has the job’s body, attributes, trace and tenant, and is not delayed again', async () => {
  const { home, standby, run, listNews } = await setUp();
  standby.attributes = { ...standby.attributes, DelaySeconds: '600' };
  const attributes = { type: { DataType: 'String', StringValue: 'order' } };
  const MessageSystemAttributes = { AWSTraceHeader: { DataType: 'String', StringValue: 'Root=1-a-b' } };
  home.send({
    MessageBody: 'Grüße 🙂',
    MessageAttributes: attributes,
    MessageSystemAttributes,
    MessageGroupId: 'tenant',
  });

  await run();
  expect(standby.list()).toMatchObject([{ body: 'Grüße 🙂', attributes, group: 'tenant', traceHeader: 'Root=1-a-b' }]);
  expect([standby.count().visible, home.isEmpty]).toEqual([1, true]);
  expect(listNews()).toEqual([expect.stringMatching(/^1 job has followed from the queue .* and none waited at/)]);
});

test.each([
  ['standard', false],
  ['FIFO', true],
])('batches of a %s queue that fail in part lose no job, repeat none, and keep the order', async (_, isFifo) => {
  const { home, standby, deadLetters, run, listNotes } = await setUp({ isFifo });
  const bodies = addJobs(home, 90);
  const order = listByGroup(home.list());
  const random = seeded('entries');
  const failEntry = (action: string) => (action !== 'change' && random.next() < 0.2 ? 'InternalError' : undefined);
  home.faults.failEntry = failEntry;
  standby.faults.failEntry = failEntry;

  await run(20);
  expect(listBodies(standby).toSorted()).toEqual(bodies.toSorted());
  expect(listByGroup(standby.list())).toEqual(order);
  expect([home.isEmpty, deadLetters.isEmpty]).toEqual([true, true]);
  expect(listNotes().filter(({ state }) => state === 'blocked')).toEqual([]);
});

test('jobs that exceed 1 MiB together go in several calls', async () => {
  const { home, standby, calls, run } = await setUp();
  const large = { blob: { DataType: 'String', StringValue: 'x'.repeat(200_000) } };
  for (const size of [1, 1024 * 1024 - 201_000, ...Array(9).fill(200_000)])
    home.send({ MessageBody: 'y'.repeat(size), MessageAttributes: large });

  await run();
  expect([standby.list().length, home.isEmpty]).toEqual([11, true]);
  const sentCount = listInputs(calls, 'SendMessageBatch').flatMap(({ Entries }) => Entries).length;
  expect(sentCount).toBe(11);
});

test.each(['send', 'receive'] as const)(
  'a key that refuses every %s for an hour makes no dead letter, and people hear of it and of its end once',
  async (refuses) => {
    const { home, standby, deadLetters, run, listNews, listNotes } = await setUp();
    const bodies = addJobs(home, 25);
    const { faults } = refuses === 'send' ? standby : home;
    faults.key = { refuses };

    await run(60);
    expect(home.list().reduce((sum, { receives }) => sum + receives, 0)).toBeLessThanOrEqual(1);
    faults.key = undefined;
    await run();

    expect([listBodies(standby), deadLetters.isEmpty]).toEqual([bodies, true]);
    expect(listNotes()).toHaveLength(2);
    expect(listNews()).toEqual([
      expect.stringMatching(/^25 jobs could not follow .* answers KmsAccessDenied\. Enable the queue’s KMS key/),
      expect.stringMatching(/^25 jobs have followed .* none waited at [^.]*\.$/),
    ]);
  },
);

test('a key’s refusal of each entry stops the others too', async () => {
  const { home, standby, run } = await setUp();
  addJobs(home, 25);
  standby.faults.failEntry = () => 'KMS.AccessDeniedException';

  await run(5);
  expect(home.list().filter(({ receives }) => receives > 0)).toHaveLength(1);
});

test.each([
  ['standard', false, []],
  ['FIFO', true, ['job-3', 'job-6', 'job-9']],
])('a job that a %s queue refuses holds up only its own group, and makes no dead letter', async (_, isFifo, behind) => {
  const { home, standby, deadLetters, run, listNews } = await setUp({ isFifo });
  const bodies = addJobs(home, 12);
  standby.faults.failEntry = (_, body) => (body === 'job-0' ? 'InvalidParameterValue' : undefined);

  await run(10);
  expect([listBodies(home), deadLetters.isEmpty]).toEqual([['job-0', ...behind], true]);
  expect(listNews()).toEqual([expect.stringContaining('refuses a job with InvalidParameterValue. Give both queues')]);

  standby.faults.failEntry = undefined;
  await run(2);
  expect(listBodies(standby).toSorted()).toEqual(bodies.toSorted());
});

test('if Muster keeps losing its memory, only the refused job of a FIFO group becomes a dead letter', async () => {
  const { home, standby, deadLetters, run, listNews } = await setUp({ isFifo: true });
  const bodies = addJobs(home, 8, 2);
  const refused = ['job-2', 'job-3'];
  standby.faults.failEntry = (_, body = '') => (refused.includes(body) ? 'InvalidParameterValue' : undefined);

  for (let count = 0; count < 6; count += 1) {
    await run();
    // The pause outlasts the time for which jobs are held.
    vi.setSystemTime(Date.now() + 600_000);
  }
  expect(listBodies(deadLetters).toSorted()).toEqual(refused);
  expect(listBodies(standby).toSorted()).toEqual(bodies.filter((body) => !refused.includes(body)));
  expect(listNews().at(-1)).toMatch(/^6 jobs have followed .* may be in a dead-letter queue/);
});

test('after an aborted promote, the standby’s jobs go home, except those of an earlier drill', async () => {
  const { home, standby, world, loadHistory, listNotes } = await setUp();
  stubPlacement(AT_HOME);
  const aborted = buildFencedPromote([operationEnded('aborted', 400)]);
  const drill = { ...aborted, plan: { ...aborted.plan, kind: 'drill' as const, from: STANDBY } };
  vi.setSystemTime(timeAt_ms(100));
  standby.send({ MessageBody: 'a test' });
  vi.setSystemTime(timeAt_ms(START_S));
  standby.send({ MessageBody: 'an order' });

  await forwardMessages([{ ...(await loadHistory()), operations: [aborted, drill] }], world, Promise.resolve());
  expect([listBodies(home), listBodies(standby)]).toEqual([['an order'], ['a test']]);
  expect(listNotes()).toMatchObject([{ region: STANDBY, state: 'followed', sent: 1 }]);
});

test('if one job makes SQS refuse the whole call, the others follow one by one', async () => {
  const { home, standby, faults, calls, run } = await setUp();
  addJobs(home, 8);
  const hasBadJob = () => JSON.stringify(calls.at(-1)?.input).includes('job-4');
  Object.defineProperty(faults, `${STANDBY} SendMessageBatch`, {
    get: () => (hasBadJob() ? { before: clientError('InvalidMessageContents') } : undefined),
  });

  await run();
  expect([listBodies(home), standby.list().length]).toEqual([['job-4'], 7]);
});

test('a job that cannot be deleted is copied only once', async () => {
  const { home, standby, faults, run, listNews } = await setUp();
  addJobs(home, 5);
  faults[`${HOME} DeleteMessageBatch`] = { before: clientError('AccessDenied') };

  await run(6);
  expect(listBodies(standby)).toEqual(['job-0']);
  expect(listNews()).toEqual([expect.stringContaining('answers AccessDenied. Deploy all of Muster’s stacks')]);

  delete faults[`${HOME} DeleteMessageBatch`];
  await run();
  expect([standby.list().length, home.isEmpty]).toEqual([5, true]);
});

test('a queue is not called empty in a run in which a call has failed, because SQS’s count may lag', async () => {
  const { home, faults, run, listNotes } = await setUp();
  addJobs(home, 1);
  faults[`${HOME} DeleteMessageBatch`] = { after: timeoutError() };

  await run();
  expect([listBodies(home), listNotes()]).toMatchObject([[], [{ state: 'waiting', waiting: 1 }]]);
});

test('two FIFO jobs with one deduplication id both follow, and a copy whose answer was lost arrives once', async () => {
  const { home, standby, faults, run } = await setUp({ isFifo: true });
  const job = { MessageBody: 'rebuild the index', MessageGroupId: 'g0', MessageDeduplicationId: 'rebuild' };
  home.send(job);
  vi.setSystemTime(Date.now() + 360_000);
  home.send(job);

  faults[`${STANDBY} SendMessageBatch`] = { after: timeoutError() };
  await run();
  expect([home.list().length, standby.list().length]).toEqual([2, 1]);

  delete faults[`${STANDBY} SendMessageBatch`];
  await run(2);
  expect([home.list().length, standby.list().length]).toEqual([0, 2]);
});

test('two runs at once copy no job twice', async () => {
  const { home, standby, run } = await setUp();
  const bodies = addJobs(home, 200);

  await Promise.all([run(), run()]);
  expect(listBodies(standby).toSorted()).toEqual(bodies.toSorted());
});

test('nothing is received if a topic feeds both queues', async () => {
  const { home, standby, calls, run, listNews } = await setUp();
  addJobs(home, 3);
  const Policy = JSON.stringify({
    Statement: { Condition: { ArnEquals: { 'aws:SourceArn': 'arn:aws:sns:us-east-1:111122223333:jobs' } } },
  });
  for (const queue of [home, standby]) queue.attributes = { ...queue.attributes, Policy };

  await run(3);
  expect(listInputs(calls, 'ReceiveMessage')).toEqual([]);
  expect(listNews()).toEqual([
    expect.stringContaining('the topic arn:aws:sns:us-east-1:111122223333:jobs may feed both'),
  ]);
});

test.each([
  ['its entry', '', 0, 'which takes other jobs'],
  ['an entry that has been corrected since', '-old', 3, '3 jobs have followed'],
])('no job reaches the wrong consumer if readiness has found %s crossed', async (_, suffix, count, news) => {
  const { home, standby, world, run, listNews } = await setUp();
  addJobs(home, 3);
  const id = formatCrossedId({ home: home.name, standby: `${standby.name}${suffix}` });
  const finding = { verdict: 'warn', id, checks: ['pending-jobs'], what: '', fix: '', since: '' } as const;
  const data = { state: { ...EMPTY_READINESS, findings: [finding] } };
  world.ledger.put(world.ledger.ready('shop'), { type: 'readiness-changed', by: 'muster', data });

  await run(2);
  expect([standby.list().length, listNews()]).toEqual([count, [expect.stringContaining(news)]]);
});

test('jobs wait while readiness’s findings cannot be read, and people hear of it', async () => {
  const { home, standby, world, run, listNews } = await setUp();
  addJobs(home, 3);
  const { readNewest, ready } = world.ledger;
  vi.spyOn(world.ledger, 'readNewest').mockImplementation((stream, count) =>
    stream === ready('shop') ? Promise.reject(timeoutError()) : readNewest(stream, count),
  );

  await run(7);
  expect([listBodies(standby), listNews()]).toEqual([[], [expect.stringContaining('cannot read its last readiness')]]);
});

test('people hear of a silent target only after five minutes, and never of a region that is lost anyway', async () => {
  const { home, faults, run, listNews, listNotes } = await setUp();
  addJobs(home, 3);
  faults[`${HOME} GetQueueAttributes`] = { before: timeoutError() };
  await run(10);
  expect(listNotes()).toEqual([]);

  delete faults[`${HOME} GetQueueAttributes`];
  faults[`${STANDBY} GetQueueAttributes`] = { before: timeoutError() };
  await run(5);
  expect(listNews()).toEqual([]);
  await run();
  expect(listNews()).toEqual([expect.stringContaining(`SQS in ${STANDBY} does not answer`)]);
});

test('jobs that have vanished while they could not follow are not counted as good news', async () => {
  const { home, standby, run, listNews } = await setUp();
  addJobs(home, 3);
  standby.faults.key = { refuses: 'send' };
  await run();

  vi.setSystemTime(Date.now() + 5 * 86_400_000);
  await run();
  expect(listNews().at(-1)).toMatch(/^0 jobs have followed .* Others may have expired/);
});

test('jobs stay while the writer is in their region', async () => {
  const { home, run } = await setUp();
  addJobs(home, 3);
  stubPlacement(AT_HOME);

  await run();
  expect(home.count().visible).toBe(3);
});

test.each([
  ['the writer', AWAY],
  ['the users of an application without a database', { ...AWAY, writer: 'none' }],
])('after an aborted promote, jobs stay in the standby if people have moved %s there', async (_, placement) => {
  const { standby, world, loadHistory } = await setUp();
  addJobs(standby, 3);
  stubPlacement(placement);
  const operations = [buildFencedPromote([operationEnded('aborted', 400)])];

  await forwardMessages([{ ...(await loadHistory()), operations }], world, Promise.resolve());
  expect(standby.count().visible).toBe(3);
});

test('a sender that stays at home for five hours adds few events to the ledger, and one line to the thread', async () => {
  const { home, standby, run, listNews, listNotes } = await setUp();
  for (let minute = 0; minute < 300; minute += 1) {
    home.send({ MessageBody: 'late' });
    await run();
  }

  expect(standby.list()).toHaveLength(300);
  expect(listNotes().length).toBeLessThanOrEqual(18);
  expect(listNotes().at(-1)?.sent).toBeGreaterThan(250);
  expect(listNews()).toHaveLength(1);
});

test('no text of SQS’s errors reaches the ledger or the log', async () => {
  const { home, faults, run, listNotes } = await setUp();
  const logs = (['log', 'info', 'warn', 'error'] as const).map((level) => vi.spyOn(console, level));
  home.send({ MessageBody: 'card 4111' });
  const error = Object.assign(clientError('InvalidMessageContents'), { message: 'Invalid character in card 4111' });
  faults[`${STANDBY} SendMessageBatch`] = { before: error };

  await run();
  expect(listNotes()).toMatchObject([{ state: 'blocked' }]);
  expect(JSON.stringify([listNotes(), logs.map(({ mock }) => mock.calls)])).not.toContain('4111');
});

test('an empty queue costs one call a minute, and adds no event to a move that did not know it', async () => {
  const { calls, run, listNotes } = await setUp();

  await run(3);
  expect(calls.map(({ name }) => name)).toEqual(['GetQueueUrl', ...Array(3).fill('GetQueueAttributes')]);
  expect(listNotes()).toEqual([]);
});

test('no call is made without queues, below the mode move, or before a move', async () => {
  const { calls, world, loadHistory } = await setUp();
  const history = await loadHistory();
  const { app } = history;
  const histories = [
    { ...history, app: getShop() },
    { ...history, app: { ...app, mode: 'drill' as const } },
    { ...history, operations: [] },
  ];

  expect(await forwardMessages(histories, world, Promise.resolve())).toEqual([]);
  expect(calls).toEqual([]);
});

test('no call is made before the other duties have ended', async () => {
  const { calls, world, loadHistory } = await setUp();
  let resolve = (): void => undefined;
  const otherDuties = new Promise<void>((end) => {
    resolve = end;
  });
  const forwarding = forwardMessages([await loadHistory()], world, otherDuties);

  await new Promise((wake) => setTimeout(wake, 20));
  expect(calls).toEqual([]);
  resolve();
  await forwarding;
  expect(calls).not.toEqual([]);
});

test('100 applications have fewer calls in flight than a host has sockets', async () => {
  const { world, loadHistory } = await setUp();
  const history = await loadHistory();
  const histories = Array.from({ length: 100 }, (_, index) => ({
    ...history,
    app: { ...history.app, queues: [{ home: `many-${index}`, standby: `many-${index}` }] },
  }));
  let [open, mostOpen] = [0, 0];
  const slowly = (answer: object) => async () => {
    open += 1;
    mostOpen = Math.max(mostOpen, open);
    await new Promise((wake) => setImmediate(wake));
    open -= 1;
    return answer;
  };
  const counts = { ApproximateNumberOfMessagesNotVisible: '0', ApproximateNumberOfMessagesDelayed: '0' };
  const calls = fakeAws({
    GetQueueUrl: slowly({ QueueUrl: 'url' }),
    GetQueueAttributes: slowly({ Attributes: { ApproximateNumberOfMessages: '5', ...counts } }),
    ReceiveMessage: slowly({}),
  });

  await forwardMessages(histories, world, Promise.resolve());
  expect(listInputs(calls, 'ReceiveMessage')).toHaveLength(100);
  expect(mostOpen).toBeLessThan(50);
});

test('a binary attribute counts with its length, so that small jobs share a call', async () => {
  const { home, standby, calls, run } = await setUp();
  const blob = { DataType: 'Binary', BinaryValue: new Uint8Array(90_000).fill(200) };
  for (let count = 0; count < 11; count += 1) home.send({ MessageBody: 'x', MessageAttributes: { blob } } as never);

  await run();
  expect(standby.list()).toHaveLength(11);
  expect(listInputs(calls, 'SendMessageBatch')).toHaveLength(2);
});

test('if SQS throttles two in five deletions and hidings, no job is copied twice', async () => {
  const { home, standby, faults, run } = await setUp();
  const bodies = addJobs(home, 600);
  const random = seeded('throttling');
  const get = () => (random.next() < 0.4 ? { before: clientError('RequestThrottled') } : undefined);
  for (const action of ['DeleteMessageBatch', 'ChangeMessageVisibilityBatch'])
    Object.defineProperty(faults, `${HOME} ${action}`, { get });

  await run(40);
  expect([listBodies(standby).toSorted(), home.isEmpty]).toEqual([bodies.toSorted(), true]);
});
