import { expect, test } from 'vitest';
import { readDesiredCount } from '../../../sandbox/explorer/truth/truth.ts';
import { getComputeKind } from '../../../sandbox/world/kinds/compute.ts';
import { buildShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';
import { playWithinRules } from '../within-rules.ts';

async function scale(story: Story, name: string, side: 'home' | 'standby', count: number): Promise<void> {
  const { app } = story;
  for (const service of app.config.services.filter((one) => one.name === name))
    await getComputeKind(service).setCountByHand(app, service, side, count, story.callByHand.bind(story));
}

const readHomeCounts = ({ world, app }: Story) =>
  app.config.services.map((one) => readDesiredCount(world, app, one, 'home'));

/** Returns an application with the worker service `jobs`, which has this minimum, and the rule `billing`. */
function buildWorkers(min: number, database: 'aurora' | 'replica' = 'aurora') {
  const config = structuredClone(buildShape([database, 'ecs', 'record', 'worker']));
  const { shop } = config.applications;
  const rule = { name: 'billing', bus: 'default' };
  Object.assign(shop ?? {}, { workers: [{ kind: 'eventbridge-rule', name: 'billing', home: rule, standby: rule }] });
  Object.assign(shop?.services[1]?.active ?? {}, { min });
  return config;
}

test('a lock does not end the fence, whose messages name the command that does', async () => {
  const broken = await tellStory(buildShape(['replica', 'ecs', 'record']), async (story) => {
    const wake = await story.begin('home-lost');
    await story.wait(1);
    await story.run('promote shop');
    wake();
    await story.wait(4);

    await story.look('lock shop we go home by hand');
    await scale(story, 'web', 'home', 6);
    await story.wait(3);
    expect(readHomeCounts(story)).toEqual([0]);
    for (const start of ['is being undone', 'Muster keeps us-east-2 fenced'])
      expect(story.readSlack()).toMatch(
        new RegExp(`${start}.*/dr failback shop.*two regions may then write.*/dr unfence shop`),
      );

    await story.look('unlock shop');
    await story.run('unfence shop');
    await story.wait(3);
    expect(readHomeCounts(story)).toEqual([6]);
  });
  expect(broken).toEqual([]);
});

test('a rule that people switch on in a fenced home gets the same notice', async () => {
  const broken = await tellStory(buildWorkers(1, 'replica'), async (story) => {
    const { config, services } = story.app;
    const wake = await story.begin('home-lost');
    await story.wait(1);
    await story.run('promote shop');
    wake();
    await story.wait(4);
    expect(story.readSlack()).not.toContain('is being undone');

    await story.callByHand(config.home, services.eventbridge.service, 'EnableRule', { Name: 'billing' });
    await story.wait(2);
    expect(story.readSlack()).toMatch(/billing in us-east-2 was switched on again.*\/dr unfence shop/);
  });
  expect(broken).toEqual([]);
});

test.each([
  ['on', 'ENABLED'],
  ['off', 'DISABLED'],
])('if people had switched home’s rule %s, an unfence leaves it %s', async (position, State) => {
  await playWithinRules(buildWorkers(1, 'replica'), async (story) => {
    const { config, services } = story.app;
    const callRule = (region: string, action: string) =>
      story.callByHand(region, services.eventbridge.service, action, { Name: 'billing' });
    if (position === 'off') await callRule(config.home, 'DisableRule');
    const wake = await story.begin('home-lost');
    await story.wait(1);
    await story.run('promote shop');
    wake();
    await story.wait(3);
    expect(await callRule(config.home, 'DescribeRule')).toMatchObject({ State: 'DISABLED' });

    await callRule(config.standby, 'DisableRule');
    expect((await story.run('unfence shop'))?.ended?.outcome).toBe('succeeded');
    await story.wait(2);
    expect(await callRule(config.home, 'DescribeRule')).toMatchObject({ State });
  });
});

test('a worker that Muster stops keeps running once people follow its message', async () => {
  const broken = await tellStory(buildWorkers(1), async (story) => {
    expect(await story.ask('promote shop')).not.toContain('This move starts');
    await story.people.attend('approve', 20);
    await scale(story, 'jobs', 'home', 2);
    await story.wait(3);
    expect(readHomeCounts(story)[1]).toBe(0);
    expect(story.readSlack()).toMatch(/Muster stops it.*first switch it off in the other region/);

    await scale(story, 'jobs', 'standby', 0);
    await story.wait(1);
    expect(await story.look('failback shop')).toContain('This move starts jobs in us-east-2');
    await scale(story, 'jobs', 'home', 2);
    await story.wait(3);
    expect(readHomeCounts(story)[1]).toBe(2);
  });
  expect(broken).toEqual([]);
});

test.each([
  [1, 'jobs, billing'],
  [0, 'billing'],
])(
  'if jobs has a minimum of %i and all workers are off, a plan warns of %s, also with home lost',
  async (min, names) => {
    const broken = await tellStory(buildWorkers(min), async (story) => {
      const { config, services } = story.app;
      await scale(story, 'jobs', 'home', 0);
      await story.callByHand(config.home, services.eventbridge.service, 'DisableRule', { Name: 'billing' });
      await story.world.lambda.invoke(config.standby, 'muster-readiness', {});
      await story.wait(1);
      expect(await story.look('readiness shop')).toContain('worker billing is off in us-east-2');
      expect(await story.look('promote shop')).toContain(`This move starts ${names} in us-west-2`);

      await story.begin('home-lost');
      await story.wait(1);
      expect(await story.look('promote shop')).toContain(`This move starts ${names} in us-west-2`);
    });
    expect(broken).toEqual([]);
  },
);
