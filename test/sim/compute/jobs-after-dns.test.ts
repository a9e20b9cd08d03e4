import { expect, test } from 'vitest';
import type { Queue } from '../../../simulator/aws/services/sqs/queue.ts';
import { buildShape, type ShapeWord } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const SHAPE: readonly ShapeWord[] = ['no-db', 'lambda', 'mapping', 'queue', 'failover'];

/** No consumer runs in these stories, so the queues show exactly what Muster has done. */
function seedJobs({ app: { config, services } }: Story, side: 'home' | 'standby', count = 0): Queue {
  return services.sqs.seedQueue(config[side], config.queues?.[0]?.[side] ?? '', count);
}

/** Home is lost until its health check has led users to the standby, where they leave jobs. No one promotes. */
async function visitStandby(story: Story, jobCount: number): Promise<void> {
  await story.wait(1);
  story.setHomeServes(false);
  await story.wait(3);
  seedJobs(story, 'standby', jobCount);
  await story.wait(1);
  story.setHomeServes(true);
  await story.wait(5);
}

const countPosts = (story: Story): number => story.readSlack().split('DNS has sent users of shop').length - 1;

const readHomeTab = async ({ world }: Story): Promise<string> => (await world.person('U0ANA').openHome()).text;

test('after DNS alone, the channel and the status tell of a blocked queue, and of the jobs that followed', async () => {
  const brokenRules = await tellStory(buildShape(SHAPE), async (story) => {
    const home = seedJobs(story, 'home');
    home.faults.key = { refuses: 'send' };
    await visitStandby(story, 60);
    expect(story.readSlack()).toMatch(/@U0ANA.*DNS has sent users of shop to us-west-2.* 60 jobs could not follow/);
    expect(await story.look('status shop')).toMatch(/60 jobs could not follow.*Enable the queue’s KMS key/);
    expect(await readHomeTab(story)).toContain('Jobs in us-west-2 cannot follow home');

    home.faults.key = undefined;
    await story.wait(3);
    expect(home.list()).toHaveLength(60);
    expect(story.readSlack()).toContain('60 jobs have followed from the queue shop-jobs-b in us-west-2 to us-east-2');
    expect(await story.look('status shop')).toContain('60 have followed to us-east-2, and none waited in us-west-2');
    expect(await readHomeTab(story)).not.toContain('cannot follow');
    expect(countPosts(story)).toBe(2);
  });
  expect(brokenRules).toEqual([]);
});

test('DNS alone forwards nothing from a queue that had jobs before, and says so', async () => {
  const brokenRules = await tellStory(buildShape(SHAPE), async (story) => {
    const standby = seedJobs(story, 'standby', 200);
    await story.world.lambda.invoke(story.app.config.standby, 'muster-readiness', {});
    await visitStandby(story, 60);

    expect(standby.list()).toHaveLength(260);
    for (const text of [story.readSlack(), await story.look('status shop')])
      expect(text).toMatch(/260 jobs could not follow.*Muster leaves them there.*add shop-jobs-a to readiness.accept/);
  });
  expect(brokenRules).toEqual([]);
});

test('below the mode move, people hear once that jobs may wait in the standby', async () => {
  const brokenRules = await tellStory(buildShape([...SHAPE, 'drill']), async (story) => {
    await visitStandby(story, 60);

    for (const text of [story.readSlack(), await story.look('status shop')])
      expect(text).toContain('jobs may wait in shop-jobs-b in us-west-2, and Muster forwards none');
    expect(countPosts(story)).toBe(1);
  });
  expect(brokenRules).toEqual([]);
});
