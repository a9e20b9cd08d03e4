import { expect, test } from 'vitest';
import { buildShape } from '../stories/shape.ts';
import { tellStory } from '../stories/story.ts';

test('after home is lost, people are paged, and their promote serves users again', async () => {
  const brokenRules = await tellStory(buildShape(['aurora', 'ecs', 'stop']), async (story) => {
    story.setHomeServes(false);
    await story.wait(3);
    expect(story.pages).toEqual([expect.stringContaining('users of shop are not served')]);

    await story.run('promote shop');
    expect(story.readUsers()).toEqual(['us-west-2 ok>us-west-2']);

    await story.wait(0.1);
    expect(story.readSlack()).toContain('DONE');
  });
  expect(brokenRules).toEqual([]);
});
