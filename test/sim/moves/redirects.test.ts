import { expect, test } from 'vitest';
import { buildShape } from '../stories/shape.ts';
import { tellStory } from '../stories/story.ts';

const config = buildShape(['aurora', 'ecs', 'record']);

test('a standby that begins to redirect after the plan does not get the writer', async () => {
  const broken = await tellStory(config, async (story) => {
    const { home, standby } = story.app.config;
    await story.wait(2);
    await story.ask('promote shop');
    story.app.fail(standby, { status: 302 });
    const isReported = (): boolean => /The application fails in .*HTTP 302/.test(story.readSlack());
    await story.attendUntil(isReported);
    expect([isReported(), story.readUsers()]).toEqual([true, [`${home} ok>${home}`]]);
  });
  expect(broken).toEqual([]);
});
