import { createHash } from 'node:crypto';
import type { DynamoDBRecord } from 'aws-lambda';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { listAllTruncations, listOperationTruncations } from '../../../lambdas/ledger/truncation.ts';
import { buildTestConfig, eventAt, HOME_CLUSTER, OPERATION_ID, STANDBY_CLUSTER, timeAt } from '../../core/fixture.ts';
import { clientError, type FakeAwsAnswer, fakeAws, listInputs, serverError, timeoutError } from '../aws.ts';
import { APPROVING_VOTES, approvedAt, noReturnAt, operationEnded, prewarmed } from '../reconciler/operations.ts';
import { setUpReconciler } from '../reconciler/set-up-reconciler.ts';
import { tableOf } from '../table.ts';
import { fakeNetwork, stubNetwork } from '../web.ts';

vi.hoisted(() => Object.assign(globalThis, { MUSTER_CONFIG: {} }));
Object.assign(globalThis, { MUSTER_CONFIG: buildTestConfig() });
const { toArchiveObject, handler: archive } = await import('../../../lambdas/functions/archive.ts');
const handlers = {
  archive,
  flag: (await import('../../../lambdas/functions/flag-endpoint.ts')).handler,
  reconciler: (await import('../../../lambdas/functions/reconciler.ts')).handler,
  released: (await import('../../../lambdas/functions/released.ts')).handler,
  step: (await import('../../../lambdas/functions/step.ts')).handler,
};

const MACHINES = 'arn:aws:states:us-west-2:1:stateMachine:muster';
const ENV = {
  AWS_REGION: 'us-west-2',
  MUSTER_TABLE: 'muster-ledger',
  MUSTER_MAC_KEY_ID: 'k',
  MUSTER_SIGNING_SECRET_ID: 's',
  MUSTER_BOT_TOKEN_ID: 'b',
  MUSTER_SELF_TEST_KEY_ID: 't',
  MUSTER_MACHINES: MACHINES,
  MUSTER_ARCHIVE_BUCKET: 'archive',
  MUSTER_ACCOUNT: '111122223333',
  FLAG_BUCKET: 'muster-flag-usw2',
  FLAG_KEY: 'shop/standby-is-active',
};
let log: { readonly mock: { readonly calls: unknown[][] } };
beforeEach(() => {
  for (const [name, value] of Object.entries(ENV)) vi.stubEnv(name, value);
  fakeNetwork.resolve = (_, name) => [name.includes('usw2') ? '203.0.113.1' : '192.0.2.1'];
  stubNetwork();
  log = vi.spyOn(process.stdout, 'write').mockImplementation(() => true);
  vi.spyOn(console, 'error').mockImplementation(() => undefined);
});
afterEach(() => {
  vi.unstubAllEnvs();
  vi.unstubAllGlobals();
  vi.useRealTimers();
  vi.restoreAllMocks();
});
/** Returns the log lines with this metric. */
const counted = (metric: string): unknown[] =>
  log.mock.calls.flatMap(([line]) => {
    const said = JSON.parse(String(line)) as Record<string, unknown>;
    return metric in said ? [said] : [];
  });

describe('the S3 flag endpoint', () => {
  const status = (code: number, name = 'X') =>
    Object.assign(new Error('no'), { name, $metadata: { httpStatusCode: code } });
  test.each<[string, FakeAwsAnswer, number]>([
    ['there', {}, 200],
    ['surely not there', status(404, 'NotFound'), 404],
    // Without the right to list the bucket, S3 answers 403 for a missing object, too. So 403 does not say whether it
    // exists.
    ['forbidden', status(403), 503],
    ['answered with a failure', status(500), 503],
    ['answered with a redirect', status(301), 503],
    ['not answered', timeoutError(), 503],
  ])('the S3 flag endpoint returns the matching HTTP status when the object is %s', async (_, answer, code) => {
    const calls = fakeAws({ HeadObject: answer });
    const { statusCode, headers } = await handlers.flag({ rawPath: `/${process.env['FLAG_KEY']}` });
    expect([statusCode, headers['cache-control']]).toEqual([code, 'no-store']);
    expect(listInputs(calls, 'HeadObject')).toEqual([{ Bucket: 'muster-flag-usw2', Key: 'shop/standby-is-active' }]);
  });
});

describe('an execution that ended', () => {
  const detail = {
    stateMachineArn: `${MACHINES}-promote`,
    name: OPERATION_ID,
    status: 'FAILED',
    error: 'States.Runtime',
    cause: 'a path',
  };
  const released = async (
    change: object,
    events: Parameters<typeof setUpReconciler>[0] = [prewarmed(10)],
    votes: Parameters<typeof setUpReconciler>[2] = [],
  ) => {
    const { ledger, listNewEvents } = await setUpReconciler(events, 500, votes);
    // Users are served at home, where the writer is, so the guard lets the standby scale in.
    const GlobalClusterMembers = [HOME_CLUSTER, STANDBY_CLUSTER].map((arn) => ({
      DBClusterArn: arn,
      IsWriter: arn === HOME_CLUSTER,
    }));
    const DescribeGlobalClusters = { GlobalClusters: [{ Status: 'available', GlobalClusterMembers }] };
    const calls = fakeAws({
      ...tableOf(ledger),
      DescribeGlobalClusters,
      DescribeServices: ({ services }: { services: string[] }) => ({
        services: services.map((serviceName) => ({ serviceName, status: 'ACTIVE', desiredCount: 6, runningCount: 6 })),
      }),
      ListTasks: { taskArns: [] },
      DescribeDBClusters: { DBClusters: [{ DBClusterArn: HOME_CLUSTER, Status: 'available' }] },
      DescribeDBInstances: { DBInstances: [{ DBInstanceIdentifier: 'shop-1', DBInstanceStatus: 'available' }] },
      RegisterScalableTarget: {},
      UpdateService: {},
    });
    await handlers.released({ detail: { ...detail, ...change } } as unknown as Parameters<typeof handlers.released>[0]);
    return { told: listNewEvents(), set: listInputs(calls, 'UpdateService').length };
  };
  test('a failed execution ends its operation and rolls back its changes', async () => {
    vi.useFakeTimers({ now: Date.parse(timeAt(500)), toFake: ['Date'] });
    const { told, set } = await released({});
    expect(told.map(({ type }) => type)).toEqual(['operation-ended', 'operation-undone']);
    expect(told[0]).toMatchObject({
      by: 'muster:reconciler',
      data: { outcome: 'failed', why: expect.stringContaining('States.Runtime') },
    });
    expect(told[1]?.data).toMatchObject({ left: [] });
    expect(set).toBe(1);
  });
  test.each(['TIMED_OUT', 'ABORTED'])('an execution with the status %s ends its operation', async (status) => {
    expect((await released({ status })).told[0]).toMatchObject({ type: 'operation-ended' });
  });
  test.each<[string, object]>([
    ['succeeded', { status: 'SUCCEEDED' }],
    ['is still running', { status: 'RUNNING' }],
    ['belongs to another state machine', { stateMachineArn: 'arn:aws:states:us-west-2:1:stateMachine:other-promote' }],
    ['belongs to another kind of operation', { stateMachineArn: `${MACHINES}-self-test` }],
    ['is not named after an operation', { name: 'drop-table' }],
    ['is not in the ledger', { name: 'promote-shop-20261120-2314-ffff' }],
  ])('an execution status event is ignored when the execution %s', async (_, change) => {
    expect((await released(change)).told).toEqual([]);
  });
  test('a failed execution is ignored if its operation has already ended', async () => {
    expect((await released({}, [operationEnded('declined', 400)])).told).toEqual([]);
  });
  test('an execution that fails after the point of no return is not rolled back', async () => {
    const { told, set } = await released({}, [prewarmed(10), ...approvedAt(60), noReturnAt(80)], APPROVING_VOTES);
    expect(told.map(({ type }) => type)).toEqual(['operation-ended']);
    expect(set).toBe(0);
  });
});

describe('the reconciler', () => {
  // First, because the handler keeps the streams that it has read.
  test('the reconciler finishes its other tasks before reporting that one failed', async () => {
    const pause = eventAt(
      {
        type: 'step-paused',
        by: 'step:verify',
        data: { step: 'verify', why: 'HTTP 503', deadline: timeAt(15_000), nonce: 'n' },
      },
      100,
    );
    const { ledger } = await setUpReconciler([...approvedAt(60), pause], 4_000);
    fakeAws({ ...tableOf(ledger), DescribeExecution: timeoutError() });
    vi.useFakeTimers({ now: Date.parse(timeAt(4_000)), toFake: ['Date'] });
    await expect(handlers.reconciler()).rejects.toThrow(AggregateError);
    expect(counted('OperationStuck')).toMatchObject([{ operation: OPERATION_ID, OperationStuck: 1 }]);
  });
  test('the reconciler handles the other applications when one cannot be read', async () => {
    const { ledger } = await setUpReconciler([], 60, []);
    const table = tableOf(ledger);
    const calls = fakeAws({
      ...table,
      Query: (input: never) => {
        const stream = (input as { ExpressionAttributeValues: { ':stream': { S: string } } }).ExpressionAttributeValues[
          ':stream'
        ].S;
        return stream === 'app#us-west-2#blog' ? timeoutError() : (table['Query'] as (of: never) => object)(input);
      },
    });
    vi.useFakeTimers({ now: Date.parse(timeAt(60)), toFake: ['Date'] });
    await expect(handlers.reconciler()).rejects.toThrow();
    expect(listInputs(calls, 'PutMetricData')).not.toEqual([]);
    // A stream that an earlier run has read is followed in a batch.
    const reads = [...listInputs(calls, 'Query'), ...listInputs(calls, 'BatchGetItem')];
    const asked = JSON.stringify(reads).match(/\w+#us-west-2#[\w-]+/g);
    expect(asked).toEqual(
      expect.arrayContaining([
        'app#us-west-2#shop',
        'app#us-west-2#blog',
        'app#us-west-2#self-test',
        `op#us-west-2#${OPERATION_ID}`,
      ]),
    );
  });
});

test('a step’s Lambda function refuses to run a different step', async () => {
  const calls = fakeAws();
  vi.stubEnv('MUSTER_STEP', 'verify');
  await expect(handlers.step({ operation: OPERATION_ID, step: 'promote-database' })).rejects.toThrow();
  expect(calls).toEqual([]);
});

describe('the archive', () => {
  const OP = `op#us-west-2#${OPERATION_ID}` as const;
  const record = (
    eventName: 'INSERT' | 'MODIFY' | 'REMOVE',
    stream: string,
    seq: number,
    type = 'step-started',
  ): DynamoDBRecord => ({
    eventName,
    eventID: 'e1',
    dynamodb: { Keys: { stream: { S: stream }, seq: { N: String(seq) } }, NewImage: { type: { S: type } } },
  });
  const run = async (Records: readonly DynamoDBRecord[], answers: Readonly<Record<string, FakeAwsAnswer>> = {}) => {
    const { ledger } = await setUpReconciler([], 60, []);
    const calls = fakeAws({ ...tableOf(ledger), PutObject: {}, ListObjectsV2: {}, ...answers });
    await handlers.archive({ Records: [...Records] });
    return calls;
  };
  test('the archive stores a new ledger event without raising an alarm', async () => {
    const calls = await run([record('INSERT', OP, 7)]);
    expect(listInputs(calls, 'PutObject')).toMatchObject([
      { Bucket: 'archive', Key: `op/us-west-2/${OPERATION_ID}/000007-insert.json`, IfNoneMatch: '*' },
    ]);
    expect(counted('LedgerChanged')).toEqual([]);
  });
  test.each(['MODIFY', 'REMOVE'] as const)(
    'the archive raises LedgerChanged for a %s of a ledger event',
    async (how) => {
      const calls = await run([record(how, OP, 7), record(how, 'op#us-east-1#x', 1)]);
      expect(counted('LedgerChanged')).toMatchObject([
        { LedgerChanged: 2, where: [`${how} ${OP} 7`, `${how} op#us-east-1#x 1`] },
      ]);
      expect(listInputs(calls, 'PutObject')[0]).toMatchObject({
        Key: `op/us-west-2/${OPERATION_ID}/000007-${how.toLowerCase()}-e1.json`,
      });
    },
  );
  test('the archive ignores new events replicated from another region', async () => {
    expect(listInputs(await run([record('INSERT', 'op#us-east-1#x', 1)]), 'PutObject')).toEqual([]);
  });
  const taken = Object.assign(new Error('taken'), { name: 'PreconditionFailed' });
  const putOnce: FakeAwsAnswer = ({ IfNoneMatch }: { IfNoneMatch?: string }) =>
    IfNoneMatch === undefined ? {} : taken;
  test('the archive ignores a duplicate delivery of an event', async () => {
    const tag = createHash('md5')
      .update(toArchiveObject(record('INSERT', OP, 7)).body)
      .digest('hex');
    const calls = await run([record('INSERT', OP, 7)], {
      PutObject: putOnce,
      ListObjectsV2: { Contents: [{ ETag: `"${tag}"` }] },
    });
    expect(listInputs(calls, 'PutObject')).toHaveLength(1);
    expect(counted('LedgerChanged')).toEqual([]);
  });
  test.each([{ Contents: [{ ETag: '"other"' }] }, {}])(
    'the archive reports and stores a different event that reuses a sequence number (%j)',
    async (list) => {
      const calls = await run([record('INSERT', OP, 7)], { PutObject: putOnce, ListObjectsV2: list });
      expect(listInputs(calls, 'PutObject')[1]).toMatchObject({
        Key: `op/us-west-2/${OPERATION_ID}/000007-insert-again-e1.json`,
      });
      expect(counted('LedgerChanged')).toMatchObject([
        { where: [expect.stringContaining(`op/us-west-2/${OPERATION_ID}/000007-insert.json`)] },
      ]);
    },
  );
  test.each([serverError(), timeoutError(), clientError('AccessDenied')])(
    'the archive fails the batch when S3 does not store an event (%s)',
    async (error) => {
      await expect(run([record('INSERT', OP, 7)], { PutObject: error })).rejects.toBe(error);
    },
  );
  test.each(['approval-decided', 'operation-ended'])(
    'the archive checks for truncated streams after an `%s` event',
    async (type) => {
      expect(listInputs(await run([record('INSERT', OP, 7, type)]), 'ListObjectsV2')).toHaveLength(3);
      expect(listInputs(await run([record('INSERT', OP, 7, 'step-noted')]), 'ListObjectsV2')).toEqual([]);
    },
  );

  test('the archive detects a truncated stream and votes missing from a decision', async () => {
    const { ledger } = await setUpReconciler([], 60, []);
    const list = (Contents: object[]) =>
      fakeAws({
        ...tableOf(ledger),
        ListObjectsV2: ({ Prefix }: { Prefix: string }) => ({ Contents: Prefix.startsWith('vote/') ? Contents : [] }),
      });
    const s3 = new (await import('@aws-sdk/client-s3')).S3Client({ region: 'us-west-2' });
    const compared = { s3, bucket: 'archive', ledger };
    const calls = list([]);
    expect(await listOperationTruncations(compared, OPERATION_ID)).toEqual([]);
    expect(listInputs(calls, 'ListObjectsV2')).toMatchObject([
      { Prefix: `op/us-west-2/${OPERATION_ID}/`, StartAfter: `op/us-west-2/${OPERATION_ID}/000003~`, MaxKeys: 1 },
      { StartAfter: `vote/us-west-2/${OPERATION_ID}/000000~` },
      { StartAfter: `abort/us-west-2/${OPERATION_ID}/000000~` },
    ]);
    list([{ Key: 'x' }]);
    expect(await listOperationTruncations(compared, OPERATION_ID)).toEqual([
      expect.stringMatching(`^vote#us-west-2#${OPERATION_ID}: events after 0\\b`),
    ]);
    ledger.put(ledger.op(OPERATION_ID), {
      type: 'approval-decided',
      by: 'muster',
      data: { round: 1, decision: 'approved', by: [], votes: { seq: 1, mac: 'm' } },
    });
    list([]);
    expect(await listOperationTruncations(compared, OPERATION_ID)).toEqual([
      expect.stringMatching(/^vote#\S+: event 1\b/),
    ]);
  });
  test('the daily archive check compares every stream across paginated S3 listings', async () => {
    const { ledger } = await setUpReconciler([], 60, []);
    const pages: Readonly<Record<string, object>> = {
      'op/us-west-2/': {
        Contents: [{ Key: `op/us-west-2/${OPERATION_ID}/000002-insert.json` }],
        NextContinuationToken: 'n',
      },
      n: { Contents: [{ Key: `op/us-west-2/${OPERATION_ID}/000009-insert.json` }, { Key: 'op/us-west-2/odd' }, {}] },
    };
    const calls = fakeAws({
      ...tableOf(ledger),
      PutObject: ({ Bucket }: { Bucket: string }) => (Bucket.endsWith('us-west-2') ? {} : timeoutError()),
      ListObjectsV2: ({ Prefix, ContinuationToken }: { Prefix: string; ContinuationToken?: string }) =>
        pages[ContinuationToken ?? Prefix] ?? {},
    });
    const s3 = new (await import('@aws-sdk/client-s3')).S3Client({ region: 'us-west-2' });
    expect(await listAllTruncations({ s3, bucket: 'archive', ledger }, 'us-west-2')).toEqual([
      expect.stringMatching(`^${OP}: events after 3\\b`),
    ]);
    await handlers.archive({});
    expect(counted('LedgerChanged')).toMatchObject([{ LedgerChanged: 1 }]);
    // The runbooks of both applications, though their homes do not answer.
    const put = calls
      .filter(({ name }) => name === 'PutObject')
      .map(({ region, input }) => `${region} ${input['Key']}`);
    const files = ['runbook.md', 'promote-dr.sh', 'failback.sh', 'force-home.sh'];
    expect(put.filter((one) => one.startsWith('us-west-2'))).toEqual(
      files.flatMap((file) => ['shop', 'blog'].map((name) => `us-west-2 ${name}/${file}`)),
    );
    expect(put.filter((one) => !one.startsWith('us-west-2'))).toEqual([
      'us-east-1 shop/runbook.md',
      'us-east-2 blog/runbook.md',
    ]);
  });
});
