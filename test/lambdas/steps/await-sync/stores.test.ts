import { expect, test } from 'vitest';
import type { BucketObserved, CopyJob } from '../../../../core/aws/stores.ts';
import { known, unknown } from '../../../../core/base/observed.ts';
import type { BackfillEvidence } from '../../../../core/steps/await-sync/copy-home.ts';
import { findNewestCopyJob } from '../../../../lambdas/data/s3-bucket/jobs.ts';
import { decideStoreSync } from '../../../../lambdas/steps/await-sync/stores.ts';
import { at, failed, metrics, wellCopied, wholeRule } from '../../../core/data/buckets.ts';
import { approvedOperation, timeAt } from '../../../core/fixture.ts';
import { buildFailbackPlanAndFacts, shopHome } from '../../../core/way-home.ts';

const data = [{ kind: 's3-bucket', home: 'photos-use1', standby: 'photos-usw2' } as const];
const bucket = (pending: number, change: Partial<BucketObserved> = {}): BucketObserved => ({
  ...wellCopied('photos-usw2', 'photos-use1'),
  metrics: metrics({ pendingObjects: [at(pending), at(0, 120)] }),
  ...change,
});
const operation = approvedOperation([], buildFailbackPlanAndFacts());
const context = {
  configuredApp: { ...shopHome(), data },
  operation,
  state: undefined,
  now_ms: Date.parse(timeAt(60)),
  environment: { stateMachineArnPrefix: 'arn:aws:states:us-west-2:111122223333:stateMachine:muster' } as never,
};
const OLD_RULE: BackfillEvidence = { doRulesPredateMove: known(true), job: known(undefined) };
const decide = (seen: BucketObserved | undefined, waited_s = 60, older: BackfillEvidence | undefined = OLD_RULE) =>
  decideStoreSync(
    {
      stores: [seen === undefined ? unknown('AccessDenied') : known(seen)],
      backfillEvidence: [older],
      earliestWriteAt: timeAt(0),
    },
    context,
    waited_s,
  );

test('a failback continues once no S3 object is pending replication', () => {
  expect(decide(bucket(0))).toMatchObject({ do: 'done', outcome: 'done' });
  expect(decide(bucket(2))).toMatchObject({ do: 'wait' });
});

test('a failback pauses and offers Skip when a bucket stays behind or unreadable', () => {
  expect(decide(bucket(2), 3_601)).toMatchObject({ do: 'pause', options: { canSkip: true } });
  expect(decide(undefined)).toMatchObject({ do: 'wait' });
  expect(decide(undefined, 601)).toMatchObject({ do: 'pause', options: { canSkip: true } });
});

test('the command to add a missing replication rule keeps the bucket’s existing rules', () => {
  const archive = { ID: 'to-archive', Priority: 1, Filter: { Prefix: '' } };
  const decision = decide(bucket(0, { rules: known([archive]), role: 'arn:aws:iam::111122223333:role/copies' }));
  if (decision.do !== 'pause') throw new Error(decision.do);
  const [put = '', job = ''] = decision.options?.commands ?? [];
  expect(put).toContain(
    `{"Role":"arn:aws:iam::111122223333:role/copies","Rules":[${JSON.stringify(archive)},{"ID":"to-photos-use1"`,
  );
  expect(job).toContain(`"CreatedAfter":"${timeAt(0)}"`);
  expect(job).toContain(`--account-id 111122223333 `);
  expect(job).toContain(`--description ${operation.id}/all/photos-usw2 `);
});

test('the suggested rule uses a free priority, and replaces Muster’s own disabled rule', () => {
  const archive = { ID: 'to-archive', Priority: 2, Filter: { Prefix: '' } };
  const decision = decide(bucket(0, { rules: known([archive, { ID: 'to-photos-use1', Priority: 7 }]) }));
  if (decision.do !== 'pause') throw new Error(decision.do);
  const [, written = ''] =
    /--replication-configuration '(.*)' # replaces all rules/.exec(decision.options?.commands?.[0] ?? '') ?? [];
  expect(JSON.parse(written).Rules).toMatchObject([archive, { ID: 'to-photos-use1', Priority: 3 }]);
});

test('the suggested command converts legacy S3 replication rules to the current format', () => {
  const to = (name: string) => ({ Status: 'Enabled', Destination: { Bucket: `arn:aws:s3:::${name}` } });
  const Rules = [
    { ID: 'a', Prefix: 'invoices/', ...to('archive') },
    { ID: 'b', Prefix: 'logs/', ...to('audit') },
  ];
  const decision = decide(bucket(0, { rules: known(Rules) }));
  if (decision.do !== 'pause') throw new Error(decision.do);
  const [, written = ''] =
    /--replication-configuration '(.*)' # replaces all rules/.exec(decision.options?.commands?.[0] ?? '') ?? [];
  // In the old format, users’ deletions are always copied.
  const DeleteMarkerReplication = { Status: 'Enabled' };
  expect(JSON.parse(written).Rules).toEqual([
    { ID: 'a', Priority: 1, Filter: { Prefix: 'invoices/' }, DeleteMarkerReplication, ...to('archive') },
    { ID: 'b', Priority: 2, Filter: { Prefix: 'logs/' }, DeleteMarkerReplication, ...to('audit') },
    expect.objectContaining({ ID: 'to-photos-use1', Priority: 3 }),
  ]);
});

test('suggests a higher-priority replication rule when the existing one omits KMS-encrypted objects', () => {
  const old = wholeRule('photos-use1', { ID: 'to-photos-use1' });
  const seen = bucket(0, { rules: known([old]), usesKms: known(true), prefix: "ana's/" });
  const decision = decide(seen, 60, { ...OLD_RULE, replicaKeyArn: 'arn:aws:kms:us-east-1:111122223333:key/k' });
  if (decision.do !== 'pause') throw new Error(decision.do);
  expect(decision.why).toMatch(/encrypts with KMS.*Wait 5 minutes/);
  const [, written = ''] =
    /--replication-configuration '([^']*)' # replaces all rules/.exec(decision.options?.commands?.[0] ?? '') ?? [];
  expect(JSON.parse(written).Rules).toMatchObject([
    old,
    {
      ID: 'to-photos-use1-2',
      Priority: 2,
      Filter: { Prefix: "ana's/" },
      SourceSelectionCriteria: { SseKmsEncryptedObjects: { Status: 'Enabled' } },
      Destination: { EncryptionConfiguration: { ReplicaKmsKeyID: 'arn:aws:kms:us-east-1:111122223333:key/k' } },
    },
  ]);
});

const job = (change: Partial<CopyJob>): BackfillEvidence => ({
  doRulesPredateMove: known(false),
  job: known({ id: 'j-1', status: 'Complete', createdAt_ms: 0, attemptedCount: 5, failedCount: 0, ...change }),
});

test('a replication rule created after the move requires a successful S3 batch job', () => {
  expect(decide(bucket(0), 60, job({}))).toMatchObject({ do: 'done' });
  const open: readonly (readonly [BackfillEvidence, RegExp, number])[] = [
    [{ doRulesPredateMove: known(false), job: known(undefined) }, /no job has copied them/, 1],
    [
      job({ status: 'Active', attemptedCount: 2 }),
      /S3 has copied photos-usw2\. The job j-1 is Active: 2 objects tried/,
      1,
    ],
    [job({ failedCount: 3 }), /could not copy 3 of 5 objects/, 1],
    [job({ status: 'Failed', attemptedCount: 0 }), /is Failed .* proves nothing/, 2],
    [job({ attemptedCount: 0 }), /proves nothing/, 2],
  ];
  for (const [older, why, commands] of open) {
    const decision = decide(bucket(0), 60, older);
    if (decision.do !== 'pause') throw new Error(decision.do);
    expect(decision.why).toMatch(why);
    expect(decision.options).toMatchObject({ canSkip: true });
    expect(decision.options?.commands).toHaveLength(commands);
  }
});

test('a failback pauses on failed S3 replications until a newer batch job completes', () => {
  const failing = bucket(0, {
    failedCopies: failed(4),
  });
  for (const older of [OLD_RULE, job({})]) {
    expect(decide(failing, 60, older)).toMatchObject({ do: 'pause', why: expect.stringContaining('4 objects') });
  }
  // A job that people started for them has to end first.
  expect(decide(bucket(0), 60, { ...job({ status: 'Active' }), doRulesPredateMove: known(true) })).toMatchObject({
    do: 'pause',
  });
});

test('objects do not count as copied if AWS does not report the job or the rule’s age', () => {
  const denied = unknown('AccessDenied');
  expect(decide(bucket(0), 60, { doRulesPredateMove: denied, job: known(undefined) })).toMatchObject({ do: 'wait' });
  expect(decide(bucket(0), 601, { doRulesPredateMove: known(false), job: denied })).toMatchObject({
    do: 'pause',
    why: expect.stringContaining('AccessDenied'),
  });
});

test('finds the newest S3 batch job that belongs to the given operations', () => {
  const created = (JobId: string, hour: number, Description = 'op') =>
    ({ JobId, Description, Operation: 'S3ReplicateObject', CreationTime: new Date(hour * 3_600_000) }) as const;
  const jobs = [created('a', 1), created('b', 2), created('c', 3, 'another')];
  expect(findNewestCopyJob(jobs, ['op'])).toMatchObject({ id: 'b', status: 'New' });
  // An aborted failback has left its job.
  expect(findNewestCopyJob(jobs, ['another', 'next'])).toMatchObject({ id: 'c' });
  expect(findNewestCopyJob(jobs, ['next'])).toBeUndefined();
});

test('a job beside a third bucket does not count while the rule’s metrics cannot be read', () => {
  const evidence = { ...job({}), doRulesPredateJob: unknown('AccessDenied') };
  expect(decide(bucket(0), 601, evidence)).toMatchObject({ do: 'pause', why: expect.stringContaining('AccessDenied') });
});

test('with a third bucket, people are told to wait for the new rule’s metrics', () => {
  const decision = decide(bucket(0, { rules: known([wholeRule('backup')]) }));
  expect(decision).toMatchObject({ why: expect.stringContaining('Wait 20 minutes') });
});
