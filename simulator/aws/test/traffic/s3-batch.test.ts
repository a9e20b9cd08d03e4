import { CreateJobCommand, ListJobsCommand, S3ControlClient } from '@aws-sdk/client-s3-control';
import { expect, test } from 'vitest';
import { createEndpoint } from '../../endpoint.ts';
import { createS3 } from '../../services/s3/s3.ts';
import { clientOptions } from '../wire/sdk-client.ts';
import { advance, testWorld } from './helpers.ts';

const AccountId = '111122223333';

test.each([
  ['copies objects written before the replication rule', 300_000, false, 'Complete', 1, 0],
  ['fails before the replication rule takes effect', 0, false, 'Failed', 0, 0],
  ['is complete although its copies fail', 300_000, true, 'Complete', 0, 1],
])(
  'an S3 Batch Replication job %s',
  async (_, after_ms, isFailing, Status, NumberOfTasksSucceeded, NumberOfTasksFailed) => {
    const world = testWorld('traffic', { 's3.rule': 240_000 });
    const s3 = createS3(world);
    const { clock, random } = world;
    const endpoint = createEndpoint({ services: [s3.service, s3.batch], clock, random, accountId: AccountId });
    s3.seedBucket({ name: 'home', region: 'us-east-1', versioning: 'Enabled' });
    s3.seedBucket({ name: 'away', region: 'us-west-2', versioning: 'Enabled' });
    s3.seedObject('away', 'photo', 'a');
    const Rules = [
      { ID: 'home', Prefix: '', Status: 'Enabled' as const, Destination: { Bucket: 'arn:aws:s3:::home' } },
    ];
    const replication = {
      Bucket: 'away',
      ReplicationConfiguration: { Role: 'arn:aws:iam::111122223333:role/a', Rules },
    };
    await endpoint.invoke('us-west-2', 's3', 'PutBucketReplication', replication, {
      name: 'person',
      region: undefined,
    });
    await advance(clock, after_ms);
    s3.failCopies('away', isFailing);
    const client = new S3ControlClient(clientOptions(endpoint.handle));
    const jobs = async () => (await client.send(new ListJobsCommand({ AccountId, MaxResults: 1_000 }))).Jobs;
    await client.send(
      new CreateJobCommand({
        AccountId,
        Description: 'failback',
        Operation: { S3ReplicateObject: {} },
        Report: { Enabled: false },
        Priority: 1,
        RoleArn: 'arn:aws:iam::111122223333:role/batch',
        ClientRequestToken: 'a',
        ManifestGenerator: {
          S3JobManifestGenerator: { SourceBucket: 'arn:aws:s3:::away', EnableManifestOutput: false },
        },
      }),
    );
    expect(await jobs()).toMatchObject([
      { Description: 'failback', Operation: 'S3ReplicateObject', Status: 'Preparing' },
    ]);
    expect(s3.keys('home')).toEqual([]);
    await advance(clock, 600_000);
    expect(await jobs()).toMatchObject([{ Status, ProgressSummary: { NumberOfTasksSucceeded, NumberOfTasksFailed } }]);
    expect(s3.keys('home')).toEqual(NumberOfTasksSucceeded === 0 ? [] : ['photo']);
  },
);
