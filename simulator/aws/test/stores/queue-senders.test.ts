import { expect, test } from 'vitest';
import { createS3 } from '../../services/s3/s3.ts';
import { createSns } from '../../services/sns/sns.ts';
import { createQueueDelivery } from '../../services/sqs/delivery.ts';
import { Queue } from '../../services/sqs/queue.ts';
import { advance, fakeCall, testWorld } from '../traffic/helpers.ts';

const [HOME, STANDBY] = ['us-east-1', 'us-west-2'];

/** Each region has the queue `jobs`, whose policy admits one source. */
function setUp(getSourceArn: (region: string) => string) {
  const world = testWorld('senders', { 's3.copy': 5000 });
  const [home, standby] = [HOME, STANDBY].map((region) => {
    const queue = new Queue({ ...world, region, name: 'jobs', findByArn: () => undefined });
    const Condition = { ArnLike: { 'aws:SourceArn': getSourceArn(region) } };
    const Statement = [{ Effect: 'Allow', Action: 'sqs:SendMessage', Resource: queue.arn, Condition }];
    queue.attributes = { ...queue.attributes, Policy: JSON.stringify({ Statement }) };
    return queue;
  }) as [Queue, Queue];

  const sendToQueue = createQueueDelivery({ ...world, findQueue: (region) => (region === HOME ? home : standby) });
  const readBodies = () => [home, standby].map((queue) => queue.list().map(({ body }) => JSON.parse(body)));
  return { ...world, sendToQueue, home, standby, readBodies };
}

const TopicArn = `arn:aws:sns:${HOME}:111122223333:orders`;

function publish(world: ReturnType<typeof setUp>): void {
  const { service, seedTopic } = createSns(world);
  const call = fakeCall(world.clock, HOME);
  seedTopic(HOME, 'orders');
  for (const { arn } of [world.home, world.standby])
    service.operations['Subscribe']?.({ TopicArn, Protocol: 'sqs', Endpoint: arn }, call);
  service.operations['Publish']?.({ TopicArn, Message: 'order 1' }, call);
}

test('a topic feeds the queues of two regions, and a lost region’s when it returns', async () => {
  const world = setUp(() => TopicArn);
  const notification = { Type: 'Notification', TopicArn, Message: 'order 1' };
  world.lost.add(STANDBY);
  publish(world);

  await advance(world.clock, 60_000);
  expect(world.readBodies()).toMatchObject([[notification], []]);

  world.lost.clear();
  await advance(world.clock, 60_000);
  expect(world.readBodies()).toMatchObject([[notification], [notification]]);
});

test('a queue gets nothing from a topic that its policy does not admit', async () => {
  const world = setUp((region) => TopicArn.replace(HOME, region));
  publish(world);

  await advance(world.clock, 60_000);
  expect(world.readBodies().map(({ length }) => length)).toEqual([1, 0]);
});

test('a bucket notifies its queue of an upload, and the other bucket notifies its own of the replica', async () => {
  const world = setUp((region) => `arn:aws:s3:::uploads-${region}`);
  const s3 = createS3(world);
  const Destination = { Bucket: `arn:aws:s3:::uploads-${STANDBY}` };
  const replication = { Role: 'role', Rules: [{ Prefix: '', Status: 'Enabled' as const, Destination }] };
  s3.seedBucket({ name: `uploads-${STANDBY}`, region: STANDBY, versioning: 'Enabled' });
  s3.seedBucket({ name: `uploads-${HOME}`, region: HOME, versioning: 'Enabled', replication });
  for (const { region, arn } of [world.home, world.standby]) s3.notifyQueue(`uploads-${region}`, arn);
  const toEvent = (awsRegion: string) => ({ Records: [{ awsRegion, s3: { object: { key: 'photo' } } }] });

  s3.seedObject(`uploads-${HOME}`, 'photo', 'bytes');
  expect(world.readBodies()).toMatchObject([[toEvent(HOME)], []]);

  await advance(world.clock, 60_000);
  expect(world.readBodies()).toMatchObject([[toEvent(HOME)], [toEvent(STANDBY)]]);
  expect(() => s3.notifyQueue(`uploads-${HOME}`, world.standby.arn)).toThrow('not in the region');
});
