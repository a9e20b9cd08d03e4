import { DescribeContinuousBackupsCommand, DescribeTableCommand, DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { GetFunctionUrlConfigCommand, LambdaClient } from '@aws-sdk/client-lambda';
import { ListBucketsCommand, type ListBucketsCommandInput, S3Client } from '@aws-sdk/client-s3';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createSlackCaller } from '../../cli/doctor/slack-api.ts';
import { getReadinessCheck } from '../../core/readiness/checks.ts';
import { STOP_CHECKS } from '../../core/traffic/stop/checks.ts';
import { getShop } from '../core/fixture.ts';
import { runDoctor } from './doctor-checks.ts';
import { type CliWorld, openCliWorld } from './world.ts';

/** Reads that only the set-up commands make. The simulated services answer them as AWS and Slack do. */
let cli: CliWorld;
const region = 'us-west-2';

beforeAll(async () => {
  cli = await openCliWorld();
  Object.assign(process.env, cli.environment);
  for (const [name, where] of [
    ['zz-one', 'us-east-1'],
    ['zz-two', region],
    ['zz-three', region],
  ] as const)
    cli.world.services.s3.seedBucket({ name, region: where });
});
afterAll(() => cli.close());

describe('a bucket outside the region that muster.yaml names', () => {
  const finding = { status: 'bad', what: 'the bucket zz-one is in us-east-1, not in us-west-2' };

  test('doctor fails an S3 flag bucket in the wrong region', async () => {
    const app = getShop();
    const traffic = { ...app.traffic, flag: { bucket: 'zz-one', key: 'shop' } };
    const checks = STOP_CHECKS.filter(({ id }) => id === 'flag-bucket');
    expect(await runDoctor({ ...app, traffic }, checks)).toMatchObject([finding]);
  });

  test('doctor fails a data bucket in the wrong region', async () => {
    const data = [{ kind: 's3-bucket', home: 'zz-two', standby: 'zz-one' } as const];
    expect(await runDoctor({ ...getShop(), data }, [getReadinessCheck('buckets')])).toContainEqual(
      expect.objectContaining(finding),
    );
  });
});

describe('S3 ListBuckets', () => {
  const list = (input: ListBucketsCommandInput) => new S3Client({ region }).send(new ListBucketsCommand(input));

  test('the simulated ListBuckets includes BucketRegion only if the request has a parameter', async () => {
    const { Buckets = [] } = await list({});
    const names = Buckets.flatMap((each) => each.Name ?? []);
    expect(names).toEqual([...names].sort());
    expect(names.slice(-3)).toEqual(['zz-one', 'zz-three', 'zz-two']);
    expect(Buckets.every((each) => each.BucketRegion === undefined && each.CreationDate instanceof Date)).toBe(true);
    expect((await list({ Prefix: 'zz-o' })).Buckets).toMatchObject([{ Name: 'zz-one', BucketRegion: 'us-east-1' }]);
  });

  test('the simulated ListBuckets paginates with MaxBuckets and ContinuationToken', async () => {
    const first = await list({ MaxBuckets: 1, BucketRegion: region, Prefix: 'zz-' });
    expect(first.Buckets?.map((each) => each.Name)).toEqual(['zz-three']);
    const { ContinuationToken = '' } = first;
    const second = await list({ MaxBuckets: 5, BucketRegion: region, Prefix: 'zz-', ContinuationToken });
    expect(second.Buckets?.map((each) => each.Name)).toEqual(['zz-two']);
    expect(second.ContinuationToken).toBeUndefined();
    await expect(list({ MaxBuckets: 0 })).rejects.toThrow(/max-buckets/);
  });
});

test('a simulated DynamoDB table has no deletion protection or point-in-time recovery by default', async () => {
  const client = new DynamoDBClient({ region });
  const key = { partition: { name: 'id', type: 'S' as const } };
  cli.world.services.dynamodb.createTable({ name: 'plain', region, key });
  const { Table } = await client.send(new DescribeTableCommand({ TableName: 'plain' }));
  expect(Table?.DeletionProtectionEnabled).toBe(false);
  const { ContinuousBackupsDescription: found } = await client.send(
    new DescribeContinuousBackupsCommand({ TableName: 'plain' }),
  );
  expect(found).toEqual({
    ContinuousBackupsStatus: 'ENABLED',
    PointInTimeRecoveryDescription: { PointInTimeRecoveryStatus: 'DISABLED' },
  });
  const none = client.send(new DescribeContinuousBackupsCommand({ TableName: 'none' }));
  await expect(none).rejects.toMatchObject({ name: 'TableNotFoundException' });
});

test('the simulated GetFunctionUrlConfig fails for a function without a URL', async () => {
  const lambda = new LambdaClient({ region });
  const url = await lambda.send(new GetFunctionUrlConfigCommand({ FunctionName: 'muster-slack' }));
  expect(url).toMatchObject({ FunctionUrl: cli.world.deployment.requestUrl, AuthType: 'NONE' });
  const none = lambda.send(new GetFunctionUrlConfigCommand({ FunctionName: 'muster-command' }));
  await expect(none).rejects.toMatchObject({ name: 'ResourceNotFoundException' });
});

test('the simulated Slack’s bots.info returns the bot’s app id', async () => {
  const call = createSlackCaller(cli.world.slack.workspace.spec.botToken);
  const { bot_id } = (await call('auth.test')).body;
  expect((await call('bots.info', { bot: String(bot_id) })).body['bot']).toMatchObject({ app_id: 'A0MUSTER1' });
  expect(await call('bots.info', { bot: 'B0NOBODY' })).toMatchObject({ ok: false, error: 'bot_not_found' });
});
