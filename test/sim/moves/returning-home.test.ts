import { expect, test } from 'vitest';
import { readDesiredCount } from '../../../sandbox/explorer/truth/truth.ts';
import { failCalls } from '../../../sandbox/world/api-faults.ts';
import { turnSchedule } from '../../../sandbox/world/schedules.ts';
import { breakHome, getMove, loseHome, waitForOutcome, waitUntil } from '../exits/failing-call.ts';
import { approve } from '../exits/steps.ts';
import { buildShape, type ShapeWord } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const MAX_FENCE_DELAY_S = 20;

const isHomeStopped = ({ world, app }: Story) =>
  app.config.services.every((service) => readDesiredCount(world, app, service, 'home') === 0);

/** Loses home, and lets it return so long after the point of no return. Returns the seconds until it is stopped. */
async function measureFenceDelay_s(story: Story, returnsAfter_s: number) {
  await loseHome(story);
  await story.ask('promote shop');
  await approve(story);
  await waitUntil(story, () => getMove(story).noReturn ?? getMove(story).steps.get('switch-traffic')?.acts[0], 10);
  await story.wait(returnsAfter_s / 60);
  expect(getMove(story).ended).toBeUndefined();

  const returned_ms = story.now_ms();
  story.setHomeServes(true);
  await waitUntil(story, () => isHomeStopped(story), 5);
  return (story.now_ms() - returned_ms) / 1000;
}

test.each<[ShapeWord[], number]>([
  [['replica', 'ecs', 'fence'], 2],
  [['replica', 'lambda'], 25],
  [['replica', 'lambda'], 100],
  [['aurora', 'ecs', 'worker'], 10],
  [['no-db', 'lambda', 'table'], 5],
])('%j: a home that returns %i s after the point of no return is stopped within 20 s', async (words, after_s) => {
  const brokenRules = await tellStory(buildShape(words), async (story) => {
    expect(await measureFenceDelay_s(story, after_s)).toBeLessThanOrEqual(MAX_FENCE_DELAY_S);
    expect(await waitForOutcome(story, 20)).toBe('succeeded');

    const stops = getMove(story).home.fenceActs.map(({ act }) => JSON.stringify(act));
    expect(stops).toEqual([...new Set(stops)]);
  });
  expect(brokenRules).toEqual([]);
});

test('while a move is stuck for ten minutes, a returning home is still stopped within 20 s', async () => {
  const brokenRules = await tellStory(buildShape(['replica', 'lambda']), async (story) => {
    const heal = await story.begin('route-53-fails', {
      hinders: ['routing'],
      begin: ({ world }) => failCalls(world, { action: 'ChangeResourceRecordSets', how: '500' }),
    });
    expect(await measureFenceDelay_s(story, 600)).toBeLessThanOrEqual(MAX_FENCE_DELAY_S);
    heal();
  });
  expect(brokenRules).toEqual([]);
});

test.each<[ShapeWord[]]>([
  [['replica', 'ecs', 'fence']],
  [['aurora', 'ecs', 'worker']],
  [['no-db', 'lambda', 'table']],
])(
  '%j: after the move, one run of the reconciler also stops a home that returns 30 s after its start',
  async (words) => {
    const brokenRules = await tellStory(buildShape(words), async (story) => {
      const { world } = story;
      await loseHome(story);
      await story.run('promote shop');

      // AWS may leave two minutes between two runs.
      await turnSchedule(world, 'reconciler', 'DISABLED');
      await story.wait(2);
      const run = world.lambda.invoke(story.app.config.standby, 'muster-reconciler', {});
      await story.wait(0.5);
      story.setHomeServes(true);
      expect(isHomeStopped(story)).toBe(false);

      expect((await run).functionError).toBeFalsy();
      expect(isHomeStopped(story)).toBe(true);
      await turnSchedule(world, 'reconciler', 'ENABLED');
    });
    expect(brokenRules).toEqual([]);
  },
);

test('a run of the reconciler that has to wait for the second read of the one before is not dropped', async () => {
  const brokenRules = await tellStory(buildShape(['replica', 'ecs', 'fence']), async (story) => {
    const { world } = story;
    await loseHome(story);
    await story.run('promote shop');
    await turnSchedule(world, 'reconciler', 'DISABLED');
    await story.wait(3);

    const since_ms = story.now_ms();
    const [region, name] = [story.app.config.standby, 'muster-reconciler'];
    const run = world.lambda.invoke(region, name, {});
    await world.clock.sleep(2_000);
    world.lambda.invokeAsync(region, name, {});
    await run;
    await story.wait(2);

    const logs = world.lambda.logs.filter(({ at_ms, functionName }) => at_ms >= since_ms && functionName === name);
    expect(logs.filter(({ message }) => message.startsWith('START'))).toHaveLength(2);
    await turnSchedule(world, 'reconciler', 'ENABLED');
  });
  expect(brokenRules).toEqual([]);
});

test('a rescue of functions without a database does not wait while Lambda fails at home', async () => {
  const brokenRules = await tellStory(buildShape(['no-db', 'lambda', 'table']), async (story) => {
    await breakHome(story);
    const heal = await story.begin('lambda-fails', {
      hinders: ['capacity'],
      begin: ({ world }) => failCalls(world, { region: 'us-east-2', service: 'lambda', how: '500' }),
    });
    await story.wait(2);
    await story.ask('promote shop');
    await story.attendUntil(({ steps }) => steps.has('switch-traffic'));
    const { startedAt = '', endedAt = '' } = getMove(story).steps.get('fence') ?? {};
    expect([getMove(story).plan.forced, Date.parse(endedAt) - Date.parse(startedAt) < 6_000]).toEqual([true, true]);

    heal();
    await waitUntil(story, () => isHomeStopped(story), MAX_FENCE_DELAY_S / 60);
  });
  expect(brokenRules).toEqual([]);
});
