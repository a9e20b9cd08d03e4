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

test('while home’s database cannot serve, every view names it and offers no failback', async () => {
  const broken = await tellStory(buildShape(['aurora', 'ecs', 'record']), async (story) => {
    await story.run('promote shop');
    for (const trouble of ['follower-instances-fail', 'standby-answers-503']) {
      await story.begin(trouble);
      await story.wait(3);
      for (const view of [
        await story.look('status shop'),
        JSON.stringify(await story.world.person('U0ANA').openHome()),
      ]) {
        expect(view).toContain('No instance of shop-a in us-east-2 can serve');
        expect(view).not.toMatch(/Open failback|\/dr failback shop/);
      }
    }
    expect(await story.look('failback shop')).toMatch(/Not possible.*no instance of shop-a/is);
  });
  expect(broken).toEqual([]);
});

test('if Muster may not replace home’s stale database, the alert leads to the commands that do', async () => {
  const broken = await tellStory(buildShape(['replica', 'ecs', 'record', 'no-delete']), async (story) => {
    await story.run('promote shop');
    await story.begin('standby-answers-503');
    await story.wait(3);
    expect(story.readSlack()).toMatch(/There is no quick way home.*`\/dr failback shop` shows how/);
    expect(await story.look('failback shop')).toContain('aws rds ');
  });
  expect(broken).toEqual([]);
});
