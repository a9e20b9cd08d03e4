import { expect, test } from 'vitest';
import { buildShape } from '../stories/shape.ts';
import { tellStory } from '../stories/story.ts';

const ADVICE = 'scheduled action nightly may scale web down, so change it before it runs.';

test.each([
  ['lowers', 1, ADVICE, 'Muster knows of nothing else'],
  ['raises', 24, 'Muster knows of nothing else', 'scheduled action'],
])('DONE says what is needed if a scheduled action %s the standby’s count', async (_, count, said, unsaid) => {
  const broken = await tellStory(buildShape(['aurora', 'ecs', 'record']), async (story) => {
    await story.callByHand('us-west-2', story.app.services.scaling.service, 'PutScheduledAction', {
      ServiceNamespace: 'ecs',
      ResourceId: 'service/shop/web',
      ScalableDimension: 'ecs:service:DesiredCount',
      ScheduledActionName: 'nightly',
      Schedule: 'cron(0 22 * * ? *)',
      ScalableTargetAction: { MinCapacity: count, MaxCapacity: count },
    });

    expect((await story.run('promote shop'))?.ended?.outcome).toBe('succeeded');
    expect(story.readSlack()).toContain(said);
    expect(story.readSlack()).not.toContain(unsaid);
  });
  expect(broken).toEqual([]);
});
