import { expect, test } from 'vitest';
import { getComputeKind } from '../../../sandbox/world/kinds/compute.ts';
import { buildShape } from '../stories/shape.ts';
import { tellStory } from '../stories/story.ts';

test('a second promote restores a service that another tool scaled to zero', async () => {
  const broken = await tellStory(buildShape(['aurora', 'ecs', 'stop']), async (story) => {
    const { app } = story;
    await story.run('promote shop');
    await story.wait(1);
    for (const service of app.config.services)
      await getComputeKind(service).setCountByHand(app, service, 'standby', 0, story.callByHand.bind(story));
    story.note('another tool sets the counts to 0', 'tool');
    await story.wait(4);
    expect(story.pages.at(-1)).toMatch(/web is scaled to 0 in us-west-2.*stop that tool.*\/dr promote shop/);
    expect(story.readSlack()).toMatch(/To restore it, open the plan.*Open promote/s);
    await story.run('promote shop');
    expect(story.readUsers()).toEqual(['us-west-2 ok>us-west-2']);
  });
  expect(broken).toEqual([]);
});
