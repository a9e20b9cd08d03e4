import { expect, test } from 'vitest';
import { Work } from '../../../sandbox/explorer/work/work.ts';
import { parseConfigOrThrow } from '../small-file.ts';
import { formatShape, type ShapeWord } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

/** Returns an application whose consumer is among the functions that a planned move stops. */
function buildWithStoppedConsumer(words: readonly ShapeWord[]) {
  const file = JSON.parse(formatShape([...words, 'lambda', 'mapping', 'queue']));
  for (const side of ['home', 'standby']) file.applications.shop.services[0][side].functions.push('shop-mailer');
  return parseConfigOrThrow(JSON.stringify(file));
}

const seedAtHome = ({ app: { config, services } }: Story, name: string, count = 0) =>
  services.sqs.seedQueue(config.home, name, count);

test.each<[string, readonly ShapeWord[]]>([
  ['a table', ['no-db', 'table', 'one-region']],
  ['a read replica', ['replica']],
])('with %s, a planned stop of the consumer makes no dead letter, even of one receive', async (_, words) => {
  const brokenRules = await tellStory(buildWithStoppedConsumer(words), async (story) => {
    const queue = seedAtHome(story, 'shop-jobs-a');
    const deadLetterTargetArn = seedAtHome(story, 'shop-jobs-a-dlq', 7).arn;
    queue.attributes = {
      ...queue.attributes,
      RedrivePolicy: JSON.stringify({ deadLetterTargetArn, maxReceiveCount: 1 }),
    };
    story.work = new Work(story.world, story.app);

    await story.run('promote shop');
    expect((await story.work.settle(3)).jobs).toEqual({ once: expect.any(Number) });
    expect(story.readSlack()).not.toContain('dead-letter');
    expect(story.pages).toEqual([]);
  });
  expect(brokenRules).toEqual([]);
});

test('DONE, the status and the report count the jobs that died, and say how to redrive them', async () => {
  const config = parseConfigOrThrow(formatShape(['no-db', 'lambda', 'mapping', 'queue']));
  const brokenRules = await tellStory(config, async (story) => {
    seedAtHome(story, 'shop-jobs-a-dlq', 7);
    await story.ask('promote shop');
    const deadLetters = seedAtHome(story, 'shop-jobs-a-dlq', 64);
    await story.people.attend('approve', 10);
    await story.wait(1.5);

    for (const text of [story.readSlack(), await story.look('status shop'), await story.look('report')]) {
      expect(text).toContain('64 jobs have FAILED into the dead-letter queue shop-jobs-a-dlq');
      expect(text).toContain(`aws sqs start-message-move-task --region us-east-2 --source-arn ${deadLetters.arn}`);
    }

    while (!deadLetters.isEmpty) for (const { handle } of deadLetters.receive(10)) deadLetters.delete(handle);
    await story.wait(1.5);
    const status = await story.look('status shop');
    expect(status).toMatch(/64 jobs have FAILED.*It is empty now/);
    expect(status).not.toContain('start-message-move-task');
  });
  expect(brokenRules).toEqual([]);
});
