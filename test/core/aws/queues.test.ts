import { expect, test } from 'vitest';
import { chooseBatch } from '../../../core/aws/queues.ts';
import { areFedAlike, findSharedSender } from '../../../core/jobs/senders.ts';
import { getShop } from '../fixture.ts';

test('a batch has one job of each FIFO group, stays within 1 MiB, and is never empty', () => {
  const choose = (...jobs: readonly (readonly [number, string?])[]) => {
    const all = jobs.map(([bytes, fifoGroup], index) => ({ bytes, fifoGroup, index }));
    return chooseBatch(all).map(({ index }) => index);
  };

  expect(choose([1, 'a'], [1, 'a'], [1, 'b'], [1, 'a'])).toEqual([0, 2]);
  expect(choose([600_000], [300_000], [200_000], [1])).toEqual([0, 1]);
  expect(choose([1_048_576], [1])).toEqual([0]);
  expect(choose([900_000, 'a'], [200_000, 'b'], [1, 'b'])).toEqual([0]);
});

test.each([
  ['the same topic', 'us-east-1:111122223333:jobs', 'us-east-1:111122223333:jobs', true],
  ['a pattern that covers the other’s topic', 'us-east-1:111122223333:jobs', '*:111122223333:*', true],
  ['each region’s own topic', 'us-east-1:111122223333:jobs', 'us-west-2:111122223333:jobs', false],
  ['topics whose names begin alike', 'us-east-1:111122223333:jobs', 'us-east-1:111122223333:jobs.fifo', false],
])('queues whose policies admit %s', (_, one, other, isShared) => {
  const toPolicy = (topic: string): string => JSON.stringify({ 'aws:SourceArn': [`arn:aws:sns:${topic}`] });

  expect(findSharedSender(getShop(), toPolicy(one), toPolicy(other)) !== undefined).toBe(isShared);
  expect(findSharedSender(getShop(), toPolicy(other), toPolicy(one)) !== undefined).toBe(isShared);
  expect(findSharedSender(getShop(), toPolicy(one), '')).toBeUndefined();
});

test.each([
  ['each side of a replicated bucket', ':::up-a', ':::up-b', true],
  ['the same, with wildcards for the region and the account', ':*:*:up-a', ':*:*:up-b', true],
  ['only home’s side, which cannot notify another region', ':::up-a', ':::up-a', false],
  ['buckets whose names begin alike', ':::up-a-logs', ':::up-b-logs', false],
  ['any bucket', ':::up-*', ':::up-*', false],
])('the policies of queues that admit %s', (_, one, other, isShared) => {
  const app = { data: [{ kind: 's3-bucket' as const, home: 'up-a', standby: 'up-b' }] };
  const policies = [one, other].map((bucket) => JSON.stringify({ 'aws:SourceArn': `arn:aws:s3${bucket}` }));

  expect([areFedAlike(app, policies), areFedAlike(app, policies.toReversed())]).toEqual([isShared, isShared]);
});
