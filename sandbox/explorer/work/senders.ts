import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { getSide, SIDES } from '../../../core/base/side.ts';
import { listStoresOfKind } from '../../../core/data/stores.ts';
import type { Queue } from '../../../simulator/aws/services/sqs/queue.ts';
import type { RunningApplication } from '../../world/applications.ts';
import type { QueuePair } from '../../world/seed-queues.ts';
import type { World } from '../../world/world.ts';

/**
 * What stands between the application and its queues.
 * - `own-topics`: each region has a topic that feeds its own queue.
 * - `one-topic`: a topic at home feeds both queues.
 * - `bucket`: a job is an upload. Each side of the replicated bucket notifies its region's queue, also of a replica.
 */
export const SENDERS = ['own-topics', 'one-topic', 'bucket'] as const;
export type Sender = (typeof SENDERS)[number];

export const isSharedSender = (sender: Sender): boolean => sender !== 'own-topics';

const getTopicRegion = (sender: Sender, { home }: ApplicationConfig, region: string): string =>
  sender === 'one-topic' ? home : region;

function getBucket(config: ApplicationConfig, region: string): { readonly name: string; readonly prefix: string } {
  const [bucket] = listStoresOfKind(config, 's3-bucket');
  if (bucket === undefined) throw new Error('a bucket can send jobs only if `data` lists one');
  return { name: bucket[getSide(config, region)], prefix: bucket.prefix ?? '' };
}

/** Calls an action on the application's topic in a region, and returns the topic's ARN. */
function callTopic(
  { accounts, clock, random }: World,
  app: RunningApplication,
  region: string,
  action: string,
  input: object,
) {
  const { id } = accounts.of(app.config);
  const TopicArn = `arn:aws:sns:${region}:${id}:${app.name}-jobs`;
  const call = { clock, random, accountId: id, region, caller: { name: app.name, region } };
  app.services.sns.service.operations[action]?.({ TopicArn, ...input }, call);
  return TopicArn;
}

function admit(queue: Queue, Service: string, sourceArn: string): void {
  const Condition = { ArnLike: { 'aws:SourceArn': sourceArn } };
  const statement = {
    Effect: 'Allow',
    Principal: { Service },
    Action: 'sqs:SendMessage',
    Resource: queue.arn,
    Condition,
  };
  queue.attributes = { ...queue.attributes, Policy: JSON.stringify({ Statement: [statement] }) };
}

/** Lets the sender feed a pair of queues, by default the first of muster.yaml. Their policies then admit no other. */
export function connectSender(
  sender: Sender,
  world: World,
  app: RunningApplication,
  pair: QueuePair | undefined = app.config.queues?.[0],
): void {
  const { config, services } = app;
  for (const side of SIDES) {
    const queue = pair && services.sqs.findQueue(config[side], pair[side]);
    if (queue === undefined) throw new Error('a sender needs a pair of queues');

    if (sender === 'bucket') {
      const { name } = getBucket(config, queue.region);
      services.s3.notifyQueue(name, queue.arn);
      admit(queue, 's3.amazonaws.com', `arn:aws:s3:::${name}`);
    } else {
      const region = getTopicRegion(sender, config, queue.region);
      callTopic(world, app, region, 'CreateTopic', { Name: `${app.name}-jobs` });
      const topicArn = callTopic(world, app, region, 'Subscribe', { Protocol: 'sqs', Endpoint: queue.arn });
      admit(queue, 'sns.amazonaws.com', topicArn);
    }
  }
}

/** Sends a job from the code in a region. Returns false if the topic is lost with its region. */
export function sendThrough(
  sender: Sender,
  world: World,
  app: RunningApplication,
  region: string,
  job: string,
): boolean {
  if (sender === 'bucket') {
    const { name, prefix } = getBucket(app.config, region);
    app.services.s3.seedObject(name, `${prefix}${job}`, job);
    return true;
  }

  const topicRegion = getTopicRegion(sender, app.config, region);
  if (!world.environment.regionServes(topicRegion)) return false;
  callTopic(world, app, topicRegion, 'Publish', { Message: job });
  return true;
}
