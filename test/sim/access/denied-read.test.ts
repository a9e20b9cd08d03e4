import { expect, test } from 'vitest';
import { denyAction } from '../../../sandbox/world/policies.ts';
import { buildShape } from '../stories/shape.ts';
import { tellStory } from '../stories/story.ts';

test.each(['failback', 'reprotect'])('a denied read of a %s pages once, and needs no Retry', async (kind) => {
  const broken = await tellStory(buildShape(['replica', 'ecs', 'record']), async (story) => {
    await story.run('promote shop');
    await story.wait(2);
    await story.ask(`${kind} shop`);
    const allow = await story.begin('a policy', { begin: ({ world }) => denyAction(world, 'rds:DescribeDBSnapshots') });
    await story.attendUntil(({ steps }) => steps.has('snapshot-stale'));
    await story.wait(1);
    expect(story.readSlack()).toContain('AWS denied rds:DescribeDBSnapshots with an explicit deny');
    await story.wait(5);
    expect(story.pages.filter((page) => page.includes('is stuck'))).toHaveLength(1);
    allow();
    await story.wait(1);
    const state = story.findOpenOperation()?.steps.get('snapshot-stale');
    expect(state).toMatchObject({ pause: undefined, retryCount: 0, acts: [expect.anything()] });
  });
  expect(broken).toEqual([]);
});
