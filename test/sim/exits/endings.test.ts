import { expect, test } from 'vitest';
import { buildShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';
import { refuseRecordChanges } from './faults.ts';
import { approve, waitForEndOrQuestion } from './steps.ts';

/** A promote moves the writer and pauses at the traffic. Home then returns. */
async function strandUsers(story: Story): Promise<void> {
  await refuseRecordChanges(story);
  story.setHomeServes(false);
  await story.wait(2);
  await story.ask('promote shop');
  await approve(story);
  await waitForEndOrQuestion(story, 15);
  story.setHomeServes(true);
  await story.wait(2);
}

/** Ends the open move. Expects a page within two minutes, and another 15 minutes later. */
async function expectPagesAfter(story: Story, command: string, pattern: RegExp): Promise<void> {
  const earlierCount = story.pages.length;
  const listPages = (): string[] => story.pages.slice(earlierCount).filter((page) => pattern.test(page));
  await story.look(command, { account: 'U0BO' });
  await story.wait(2);
  expect(listPages()).toHaveLength(1);
  await story.wait(15);
  expect(listPages()).toHaveLength(2);
}

const UNFINISHED = /are not served.*ended unfinished.*\/dr status shop/s;

test('declined-way-back: pages go on while users are down', async () => {
  const broken = await tellStory(buildShape(['aurora-cluster', 'ecs', 'record']), async (story) => {
    await strandUsers(story);
    await story.ask('failback shop');
    await expectPagesAfter(story, 'decline shop', UNFINISHED);
    // People have acknowledged the first incident, so only a new one rings.
    const [first, second, third] = story.pages
      .filter((page) => page.includes('users of shop are not served'))
      .map((page) => /watch-shop-[^"]+/.exec(page)?.[0]);
    expect(second).not.toBe(first);
    expect(third).toBe(second);
  });
  expect(broken).toEqual([]);
});

test.each([
  ['early', UNFINISHED],
  ['late', /two writers.*keep shop-a/s],
])('keep-abort-%s: pages go on until people keep a database', async (when, pattern) => {
  const broken = await tellStory(buildShape(['replica', 'ecs', 'record', 'worker', 'fence']), async (story) => {
    await strandUsers(story);
    await story.ask('failback shop keep shop-a');
    await approve(story);
    if (when === 'late') await waitForEndOrQuestion(story, 10);
    await expectPagesAfter(story, 'abort shop', pattern);
    expect((await story.run('failback shop keep shop-a'))?.ended?.outcome).toBe('succeeded');
    const pageCount = story.pages.length;
    await story.wait(3);
    expect([story.readUsers(), story.pages.slice(pageCount)]).toEqual([['us-east-2 ok>us-east-2'], []]);
  });
  expect(broken).toEqual([]);
});
