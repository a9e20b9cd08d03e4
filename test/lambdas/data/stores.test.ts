import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { StoreConfig } from '../../../core/base/config/data.ts';
import { known } from '../../../core/base/observed.ts';
import { STANDARD_RETRY } from '../../../lambdas/base/clients.ts';
import { groupMetricsByRule, readBucketKmsKeyArn } from '../../../lambdas/data/s3-bucket/bucket.ts';
import { countFailedCopies, createFailedCopiesSelector } from '../../../lambdas/data/s3-bucket/failed-copies.ts';
import { observeStores } from '../../../lambdas/data/stores.ts';
import { at, failed, wholeRule } from '../../core/data/buckets.ts';
import { getShop, HOME, STANDBY } from '../../core/fixture.ts';
import { answerInTurn, clientError, type FakeAwsAnswer, fakeAws, listCallNames, timeoutError } from '../aws.ts';
import {
  ACCOUNT,
  CARTS,
  completeJob,
  FILES,
  NOW_MS,
  neverAnswer,
  outwait,
  type Published,
  restoreAll,
  storeAnswers,
  stubEnvironment,
} from './stores-fixture.ts';

beforeEach(stubEnvironment);
afterEach(restoreAll);

const DAY_S = 86_400;
const app = getShop();
const clientOptions = { ...STANDARD_RETRY, account: undefined };
const AWAY = { from: HOME, to: STANDBY };
const FAILURES = `${HOME} OperationsFailedReplication Sum files-use1 files-usw2`;
const observe = (stores: readonly StoreConfig[], direction = AWAY, failedCopiesSince_ms?: number) =>
  observeStores(stores, app, direction, NOW_MS, {
    sourceTimeout_ms: 1_000,
    targetRetry: STANDARD_RETRY,
    deadline_ms: NOW_MS + 7_000,
    failedCopiesSince_ms,
  });
async function observeOne(
  store: StoreConfig,
  answers: Record<string, FakeAwsAnswer>,
  published: Published = {},
  since_ms?: number,
) {
  fakeAws({ ...storeAnswers(published), ...answers });
  const [observed] = await observe([store], AWAY, since_ms);
  if (observed?.known !== true) throw new Error('the store was not observed');
  return observed.value;
}
const encryptedWith = (ApplyServerSideEncryptionByDefault: object) => ({
  GetBucketEncryption: { ServerSideEncryptionConfiguration: { Rules: [{}, { ApplyServerSideEncryptionByDefault }] } },
});

test.each([
  [HOME, STANDBY, FILES.home, FILES.standby],
  [STANDBY, HOME, FILES.standby, FILES.home],
])(
  'a move from %s to %s reads each table and bucket property in the correct region',
  async (from, to, source, destination) => {
    const calls = fakeAws(
      storeAnswers({
        [`${from} ReplicationLatency Maximum carts ${to}`]: [[at(900)]],
        [`${from} ConsumedWriteCapacityUnits Sum carts`]: [[at(12)]],
        [`${from} OperationsFailedReplication Sum ${source} ${destination}`]: [[at(2)]],
        [`${to} ReplicationLatency Maximum ${source} ${destination}`]: [[at(4)], [at(5)]],
        [`${to} OperationsPendingReplication Maximum ${source} ${destination}`]: [[at(6)], [at(7)]],
      }),
    );
    expect(await observe([CARTS, { ...FILES, prefix: 'a/' }], { from, to })).toEqual([
      known({
        ...CARTS,
        description: known({
          status: 'ACTIVE',
          isStronglyConsistent: false,
          replicas: [{ region: from, status: 'ACTIVE' }],
        }),
        metrics: known({ latency: [at(900)], writes: [at(12)] }),
      }),
      known({
        kind: 's3-bucket',
        source,
        destination,
        prefix: 'a/',
        role: 'copies',
        rules: known([wholeRule(destination)]),
        usesKms: known(false),
        failedCopies: failed(2),
        metrics: known([
          { latency_s: [at(4)], pendingObjects: [at(6)] },
          { latency_s: [at(5)], pendingObjects: [at(7)] },
        ]),
      }),
    ]);
    expect(
      calls.filter(({ name }) => name !== 'GetMetricData').toSorted((a, b) => a.name.localeCompare(b.name)),
    ).toMatchObject([
      { name: 'DescribeTable', region: to, input: { TableName: 'carts' } },
      { name: 'GetBucketEncryption', region: from, input: { Bucket: source } },
      { name: 'GetBucketReplication', region: from, input: { Bucket: source } },
      { name: 'ListJobs', region: from, input: { AccountId: ACCOUNT } },
    ]);
  },
);

test('a data store that times out is reported as unknown without affecting the others', async () => {
  fakeAws({ ...storeAnswers(), DescribeTable: neverAnswer });
  expect(await outwait(() => observe([CARTS, FILES]))).toMatchObject([
    { known: false, why: expect.stringMatching(/ 7 s/) },
    { known: true },
  ]);
});

test('metrics are unknown rather than empty when CloudWatch denies access', async () => {
  const answers = { GetMetricData: clientError('AccessDenied') };
  expect(await observeOne(CARTS, answers)).toMatchObject({ description: { known: true }, metrics: { known: false } });
  expect(await observeOne(FILES, answers)).toMatchObject({ metrics: { known: false }, failedCopies: { known: false } });
});

test.each([
  [
    { MultiRegionConsistency: 'STRONG', TableStatus: 'CREATING' },
    { isStronglyConsistent: true, status: 'CREATING', replicas: [] },
  ],
  [
    { MultiRegionConsistency: 'EVENTUAL', Replicas: [{ RegionName: HOME }] },
    { isStronglyConsistent: false, status: 'unknown', replicas: [{ region: HOME, status: 'unknown' }] },
  ],
])('a table’s description contains only what DynamoDB reports: %j', async (Table, description) => {
  expect(await observeOne(CARTS, { DescribeTable: { Table } })).toMatchObject({ description: known(description) });
});

describe('the observation of a bucket', () => {
  test.each<[string, Record<string, FakeAwsAnswer>, object]>([
    [
      'without replication has no rules',
      { GetBucketReplication: clientError('ReplicationConfigurationNotFoundError') },
      { rules: known([]) },
    ],
    [
      'whose rules are denied has unknown ones',
      { GetBucketReplication: clientError('AccessDenied') },
      { rules: { known: false } },
    ],
    ['in a silent region has unknown rules', { GetBucketReplication: timeoutError() }, { rules: { known: false } }],
    [
      'without encryption uses no KMS',
      { GetBucketEncryption: clientError('ServerSideEncryptionConfigurationNotFoundError') },
      { usesKms: known(false) },
    ],
    [
      'whose encryption is denied may use KMS',
      { GetBucketEncryption: clientError('AccessDenied') },
      { usesKms: { known: false } },
    ],
    ['with S3’s keys uses no KMS', encryptedWith({ SSEAlgorithm: 'AES256' }), { usesKms: known(false) }],
    ['with a KMS key uses KMS', encryptedWith({ SSEAlgorithm: 'aws:kms' }), { usesKms: known(true) }],
  ])('a bucket %s', async (_, answers, expected) => {
    expect(await observeOne(FILES, answers)).toMatchObject(expected);
  });

  const kms = `arn:aws:kms:${HOME}:${ACCOUNT}`;
  test.each([
    [undefined, `${kms}:alias/aws/s3`],
    ['', `${kms}:alias/aws/s3`],
    ['alias/files', `${kms}:alias/files`],
    ['1234', `${kms}:key/1234`],
    ['arn:aws:kms:us-east-1:444455556666:key/k', 'arn:aws:kms:us-east-1:444455556666:key/k'],
  ])('resolves the bucket’s KMS key id %j to an ARN', async (KMSMasterKeyID, arn) => {
    fakeAws(encryptedWith({ KMSMasterKeyID }));
    expect(await readBucketKmsKeyArn(FILES.home, HOME, ACCOUNT, clientOptions)).toBe(arn);
  });

  test('keeps a replication rule that has published only one of its two metrics', () => {
    expect(groupMetricsByRule([[[at(4)]], []])).toEqual([{ latency_s: [at(4)], pendingObjects: [] }]);
    expect(groupMetricsByRule([[], [[at(6)]]])).toEqual([{ latency_s: [], pendingObjects: [at(6)] }]);
  });
});

describe('S3 replication failures', () => {
  const jobs = (age_s: number, bucket: string = FILES.home) => ({
    ListJobs: { Jobs: [completeJob(`op/${bucket}`, age_s)] },
  });
  const published = {
    [FAILURES]: [
      [at(1, 570), at(2, 630), at(4, 14 * DAY_S)],
      [at(8, DAY_S), at(16, 14 * DAY_S + 1)],
    ],
  };

  test.each([
    ['for two weeks, over all rules', undefined, 15],
    ['for two weeks after a recent move', DAY_S, 15],
    ['since an older move', 20 * DAY_S, 31],
  ])('S3 replication failures are counted %s', async (_, movedBefore_s, count) => {
    const since_ms = movedBefore_s === undefined ? undefined : NOW_MS - movedBefore_s * 1000;
    expect(await observeOne(FILES, {}, published, since_ms)).toMatchObject({ failedCopies: failed(count) });
  });

  test.each<[string, Record<string, FakeAwsAnswer>, object]>([
    ['count from the minute after a job began', jobs(620), failed(1, true)],
    ['count from the minute at which a job began', jobs(630), failed(3, true)],
    ['are gone after a newer job', jobs(300), failed(0, true)],
    ['stay after the job of another bucket', jobs(300, FILES.standby), failed(15)],
    ['stay after a job from before the window', jobs(15 * DAY_S), failed(15)],
    ['stay if S3 does not list its jobs', { ListJobs: clientError('AccessDenied') }, failed(15)],
  ])('S3 replication failures %s', async (_, answers, failedCopies) => {
    expect(await observeOne(FILES, answers, published)).toMatchObject({ failedCopies });
  });

  const selector = createFailedCopiesSelector({ source: FILES.home, destination: FILES.standby }, NOW_MS);
  const count = (failures: number, more: { hadFailedCopies?: boolean } = {}) =>
    countFailedCopies(FILES.home, selector, known([[[at(failures)]]]), {
      app,
      region: HOME,
      clientOptions,
      now_ms: NOW_MS,
      ...more,
    });

  test('S3 batch jobs are listed only if replication has failed before', async () => {
    const calls = fakeAws({ ...storeAnswers(), ...jobs(300) });
    expect(await count(0)).toEqual(failed(0));
    expect(calls).toEqual([]);
    expect(await count(0, { hadFailedCopies: true })).toEqual(failed(0, true));
  });
  test('failures since a batch job are unknown when CloudWatch times out, unless the job just started', async () => {
    const calls = fakeAws({
      ListJobs: answerInTurn(jobs(10).ListJobs, jobs(300).ListJobs),
      GetMetricData: timeoutError(),
    });
    expect(await count(3)).toEqual(failed(0, true));
    expect(listCallNames(calls)).toEqual([`${HOME} ListJobs`]);
    expect(await count(3)).toMatchObject({ known: false });
  });
});
