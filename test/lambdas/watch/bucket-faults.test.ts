import { afterEach, expect, test, vi } from 'vitest';
import { createStreamNames } from '../../../core/base/streams.ts';
import { findFailedCopiesToHome, recordCopyFaults } from '../../../lambdas/watch/bucket-faults.ts';
import { wholeRule } from '../../core/data/buckets.ts';
import { getShop } from '../../core/fixture.ts';
import { answerInTurn, type FakeAwsAnswer, fakeAws, timeoutError } from '../aws.ts';

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

const app = { ...getShop(), data: [{ kind: 's3-bucket', home: 'files-a', standby: 'files-b' } as const] };
const stateMachineArnPrefix = 'arn:aws:states:us-west-2:111122223333:stateMachine:muster';
const VARIABLES = ['TABLE', 'MAC_KEY_ID', 'SIGNING_SECRET_ID', 'BOT_TOKEN_ID', 'SELF_TEST_KEY_ID', 'MACHINES'];

const failures = (count: number) => ({ MetricDataResults: [{ Id: 'm0', Values: [count], Timestamps: [new Date()] }] });
const jobs = (Description: string, NumberOfTasksSucceeded: number, NumberOfTasksFailed = 0) => ({
  Jobs: [
    {
      Description,
      Operation: 'S3ReplicateObject',
      Status: 'Complete',
      CreationTime: new Date(Date.now() - 600_000),
      ProgressSummary: { NumberOfTasksSucceeded, NumberOfTasksFailed },
    },
  ],
});

test('S3 replication failures stay reported until a batch job for that bucket succeeds', async () => {
  for (const name of [...VARIABLES.map((one) => `MUSTER_${one}`), 'AWS_REGION'])
    vi.stubEnv(name, stateMachineArnPrefix);
  const records: object[] = [];
  const ledger = {
    ...createStreamNames(app.standby),
    readNewest: async () => records.slice(-1),
    append: async (_: string, decide: () => object) => records.push({ event: decide() }),
  };
  const watch = async (answers: Readonly<Record<string, FakeAwsAnswer>>) => {
    const calls = fakeAws({
      GetBucketReplication: { ReplicationConfiguration: { Rules: [wholeRule('files-b')] } },
      GetBucketEncryption: {},
      GetMetricData: failures(3),
      ListJobs: {},
      ...answers,
    });
    const behind = await recordCopyFaults({ ledger, environment: { stateMachineArnPrefix } } as never, 'shop', app);
    expect(new Set(calls.map(({ region }) => region))).toEqual(new Set([app.home]));
    return behind.map(({ says }) => says).join();
  };

  expect(await watch({ GetMetricData: failures(0) })).toBe('');
  for (const answers of [
    {},
    { GetMetricData: timeoutError(), GetBucketReplication: timeoutError() },
    { GetMetricData: {} },
    { ListJobs: jobs('muster/other-files-a', 3) },
    { ListJobs: jobs('muster/files-a', 0) },
    { ListJobs: jobs('muster/files-a', 2, 1) },
    // Copies have failed again since the job.
    { ListJobs: jobs('muster/files-a', 3) },
  ]) {
    expect(await watch(answers)).toContain('S3 could not copy 3 objects to files-b');
  }
  expect(
    await watch({ ListJobs: jobs('muster/files-a', 3), GetMetricData: answerInTurn(failures(3), failures(0)) }),
  ).toBe('');
  expect(records).toHaveLength(2);
});

test('S3 replication failures towards home stay reported until a batch job in the standby succeeds', async () => {
  for (const name of [...VARIABLES.map((one) => `MUSTER_${one}`), 'AWS_REGION'])
    vi.stubEnv(name, stateMachineArnPrefix);
  const find = async (
    answers: Readonly<Record<string, FakeAwsAnswer>>,
    reported: Parameters<typeof findFailedCopiesToHome>[2],
  ) => {
    const calls = fakeAws({ GetMetricData: failures(0), ListJobs: {}, ...answers });
    const failed = await findFailedCopiesToHome({ environment: { stateMachineArnPrefix } } as never, app, reported);
    expect(new Set(calls.map(({ region }) => region))).toEqual(new Set([app.standby]));
    return failed;
  };
  expect(await find({}, [])).toEqual([]);
  const reported = await find({ GetMetricData: failures(3) }, []);
  expect(reported).toMatchObject([
    {
      says: expect.stringContaining('3 objects to files-a'),
      command: expect.stringMatching(/--region us-west-2 .*muster\/files-b/),
    },
  ]);
  for (const answers of [{}, { GetMetricData: timeoutError() }, { ListJobs: jobs('muster/files-a', 3) }])
    expect(await find(answers, reported)).toEqual(reported);
  expect(await find({ ListJobs: jobs('muster/files-b', 3) }, reported)).toEqual([]);
});
