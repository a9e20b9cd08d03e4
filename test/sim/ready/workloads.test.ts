import { expect, test } from 'vitest';
import { failCalls } from '../../../sandbox/world/api-faults.ts';
import { buildShape, type ShapeWord } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const runChecks = ({ world, app }: Story) => world.lambda.invoke(app.config.standby, 'muster-readiness', {});

async function readReadiness(story: Story): Promise<string> {
  await runChecks(story);
  return story.look('readiness shop');
}

test.each<ShapeWord>(['ecs', 'asg', 'eks', 'fn', 'lambda'])(
  'a sound application on %s is ready, and the password in its variables stays secret',
  async (kind) => {
    const brokenRules = await tellStory(buildShape(['aurora', kind]), async (story) => {
      expect(await readReadiness(story)).not.toMatch(/NOT READY|warning/);
    });
    expect(brokenRules).toEqual([]);
  },
);

test('a function that someone has stopped in the serving region is NOT READY', async () => {
  const brokenRules = await tellStory(buildShape(['aurora', 'lambda']), async (story) => {
    const { config, services } = story.app;
    services.functions.find(config.home, 'shop-read-a')?.reserve(0);

    expect(await readReadiness(story)).toMatch(/NOT READY.*shop-read-a is stopped in us-east-2/s);
  });
  expect(brokenRules).toEqual([]);
});

test('a home that a move has stopped is no finding, and the failback’s plan names home’s older code', async () => {
  const brokenRules = await tellStory(buildShape(['no-db', 'table', 'lambda']), async (story) => {
    const { config, services } = story.app;
    await story.run('promote shop');
    expect(await readReadiness(story)).not.toMatch(/NOT READY|(is|are) stopped/);

    const { spec } = services.functions.find(config.standby, 'shop-read-b') ?? expect.unreachable();
    const LastModified = new Date(story.now_ms() + 7_200_000).toISOString();
    services.functions.define(config.standby, { ...spec, source: `${spec.source} // 2`, shown: { LastModified } });
    expect(await story.look('failback shop')).toContain('shop-read-a in us-east-2 has older code');
  });
  expect(brokenRules).toEqual([]);
});

test('the stop of a move that has paused for an hour is no finding', async () => {
  const brokenRules = await tellStory(buildShape(['no-db', 'table', 'lambda']), async (story) => {
    const { config, services } = story.app;
    await story.ask('promote shop');
    await story.attendUntil(() => services.functions.find(config.home, 'shop-write-a')?.spec.reservedConcurrency === 0);
    await story.begin('route-53-fails', {
      begin: ({ world }) => failCalls(world, { service: 'route-53', how: '500' }),
    });
    await story.wait(61);

    expect(await readReadiness(story)).not.toMatch(/(is|are) stopped/);
    expect(services.functions.find(config.home, 'shop-read-a')?.spec.reservedConcurrency).toBe(0);
  });
  expect(brokenRules).toEqual([]);
});
