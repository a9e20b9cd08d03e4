import { expect, test } from 'vitest';
import { startServices } from '../../../sandbox/explorer/changes/move-by-hand.ts';
import { readDesiredCount } from '../../../sandbox/explorer/truth/truth.ts';
import { getComputeKind } from '../../../sandbox/world/kinds/compute.ts';
import { buildShape } from '../stories/shape.ts';
import { playWithinRules } from '../within-rules.ts';

test.each([
  [6, 'have started it since', true],
  [0, 'have left it so', false],
])('an unfence gives home %i tasks if people had stopped it, and %s', (count, _, isStarted) =>
  playWithinRules(buildShape(['replica', 'ecs', 'record']), async (story) => {
    const { app, world } = story;
    const web = app.config.services[0] ?? expect.unreachable();
    await getComputeKind(web).setCountByHand(app, web, 'home', 0, story.callByHand.bind(story));
    story.note('people stop home', 'hand');
    await story.wait(2);
    expect((await story.run('promote shop'))?.ended?.outcome).toBe('succeeded');
    if (isStarted) await startServices(story, 'home');
    await story.wait(3);
    expect(readDesiredCount(world, app, web, 'home')).toBe(0);

    expect((await story.run('unfence shop'))?.ended?.outcome).toBe('succeeded');
    await story.wait(2);
    expect(readDesiredCount(world, app, web, 'home')).toBe(count);
  }),
);
