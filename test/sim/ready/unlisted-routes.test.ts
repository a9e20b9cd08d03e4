import { expect, test } from 'vitest';
import type { Config } from '../../../core/base/config/schema.ts';
import { addCheckoutRule } from '../../../sandbox/explorer/changes/unlisted-route.ts';
import { pageWhileMoving } from '../../../sandbox/rehearsal/scenarios/routing.ts';
import { sampleLoad } from '../../../sandbox/world/capacity.ts';
import { buildShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const NO_TARGET = /checkout\/\S+ goes to shop-checkout, which Muster does not move, and us-west-2 has no target/;
const LEFT_BEHIND = 'Muster does not move the service shop-checkout.';

async function checkReadiness(story: Story, name = 'shop'): Promise<string> {
  await sampleLoad(story.world);
  await story.wait(0.2);
  return story.look(`readiness ${name}`);
}

/** Both regions get the rule, and only home runs the service. */
function addCheckout({ world, app }: Story) {
  const [home, standby] = [addCheckoutRule(world, app, 'home'), addCheckoutRule(world, app, 'standby')];
  home.start();
  return { home, standby };
}

test('a route’s finding survives the loss of home, and ends once people start its service in the standby', async () => {
  const brokenRules = await tellStory(buildShape(['aurora', 'ecs', 'stop']), async (story) => {
    const { standby } = addCheckout(story);
    expect(await checkReadiness(story)).toMatch(NO_TARGET);

    story.setHomeServes(false);
    await story.wait(1);
    expect(await checkReadiness(story)).toMatch(NO_TARGET);
    expect(await story.look('plan shop')).toContain(LEFT_BEHIND);

    standby.start();
    expect(await checkReadiness(story)).not.toContain('checkout');
    expect(await story.look('plan shop')).not.toContain('checkout');
  });
  expect(brokenRules).toEqual([]);
});

test('a failback names a service that people have stopped at home since the promote', async () => {
  const brokenRules = await tellStory(buildShape(['no-db', 'asg', 'record']), async (story) => {
    const { home, standby } = addCheckout(story);
    standby.start();
    expect(await checkReadiness(story)).not.toContain('checkout');
    await story.run('promote shop');
    expect(story.readSlack()).not.toContain('checkout');

    home.stop();
    expect(await checkReadiness(story)).toContain('which Muster does not move, and us-east-2 has no target');
    expect(await story.look('failback shop')).toContain(LEFT_BEHIND);
  });
  expect(brokenRules).toEqual([]);
});

test('a group names the route of one application, and moves all', async () => {
  const config = buildShape(['no-db', 'ecs', 'record'], ['no-db', 'eks', 'cold', 'record']);
  const brokenRules = await tellStory(config, async (story) => {
    await story.begin('hand:route-added');
    expect(await checkReadiness(story, 'blog')).not.toContain('checkout');

    expect(await story.ask('promote all')).toContain('shop-checkout');
    await story.people.attend('approve', 60);
    expect(story.world.applications.flatMap((app) => story.readUsers(app))).toEqual(
      Array(2).fill(expect.stringMatching(/^us-west-2 ok/)),
    );
  });
  expect(brokenRules).toEqual([]);
});

test('a route that only home serves does not hold an automatic failover', async () => {
  const brokenRules = await tellStory(buildShape(['aurora', 'ecs', 'record', 'armed']), async (story) => {
    await story.begin('hand:route-added');
    await story.wait(2);
    story.setHomeServes(false);
    await story.wait(10);

    expect(story.readUsers()).toEqual(['us-west-2 ok>us-west-2']);
    expect(story.readSlack()).toContain('shop-checkout');
  });
  expect(brokenRules).toEqual([]);
});

const withSwitchedListener = (config: Config): Config => pageWhileMoving.config?.(config) ?? config;

test.each<[string, Config]>([
  ['serves: both', buildShape(['aurora', 'ecs', 'record', 'both'])],
  ['a switched listener', withSwitchedListener(buildShape(['aurora', 'ecs', 'stop']))],
])('with %s, a route fails until the standby has its rule and its targets', async (_, config) => {
  const brokenRules = await tellStory(config, async (story) => {
    await story.begin('hand:route-added');
    expect(await checkReadiness(story)).toMatch(/NOT ready.*goes to shop-checkout.*us-west-2 sends it to web/is);

    const standby = addCheckoutRule(story.world, story.app, 'standby');
    expect(await checkReadiness(story)).toMatch(NO_TARGET);

    standby.start();
    expect(await checkReadiness(story)).not.toMatch(/checkout|NOT ready/);
  });
  expect(brokenRules).toEqual([]);
});
