import { expect, test } from 'vitest';
import { readHomeAdvice } from '../../../sandbox/explorer/obedience/advice.ts';
import { buildShape } from '../stories/shape.ts';
import { tellStory } from '../stories/story.ts';

test.each([
  [{}, 'promote', /Open promote/],
  [{ traffic: 'multivalue' }, undefined, /DNS records that Muster cannot move/],
] as const)('with the setup %j, the alert and the Home tab offer: %s', async (setup, verb, alert) => {
  const broken = await tellStory(
    buildShape(['aurora-cluster', 'ecs', 'record']),
    async (story) => {
      await story.look('readiness shop');
      story.setHomeServes(false);
      await story.wait(3);
      expect(story.readSlack()).toMatch(alert);
      const seen = await story.world.person('U0ANA').openHome();
      expect(seen.kind === 'home' && readHomeAdvice(seen.view, 'shop', 0)?.verb).toBe(verb);
    },
    { setup },
  );
  expect(broken).toEqual([]);
});
