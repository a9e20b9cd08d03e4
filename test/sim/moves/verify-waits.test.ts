import { expect, test } from 'vitest';
import type { Config } from '../../../core/base/config/schema.ts';
import { changeShop } from '../../../sandbox/rehearsal/scenarios/aws.ts';
import { withEntrances } from '../../../sandbox/rehearsal/scenarios/entrances.ts';
import { approve, waitForEndOrQuestion } from '../exits/steps.ts';
import { buildShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const SHOP = buildShape(['aurora', 'ecs', 'stop']);
const withHeader = (config: Config): Config =>
  changeShop(config, (shop) => ({ ...shop, verify: { ...shop.verify, regionHeader: 'x-region' } }));

async function play(config: Config, tell: (story: Story) => Promise<void>): Promise<void> {
  expect(await tellStory(config, tell)).toEqual([]);
}

/** Returns a function that gives the most requests that `verify` has sent in any five minutes. */
function watchPeak(story: Story): () => number {
  const times_ms: number[] = [];
  story.world.network.onSend.push(({ headers }, caller) => {
    if (caller.name === 'muster-step-verify' && /\.example\.\w+$/.test(headers['host'] ?? ''))
      times_ms.push(story.now_ms());
  });
  return () => {
    const peak = Math.max(
      ...times_ms.map((from_ms) => times_ms.filter((at_ms) => at_ms >= from_ms && at_ms <= from_ms + 300_000).length),
    );
    story.note(`verify sent at most ${peak} requests in five minutes`);
    expect(peak).toBeGreaterThan(20);
    return peak;
  };
}

async function loseHomeAndPromote(story: Story): Promise<void> {
  story.setHomeServes(false);
  await story.wait(1);
  await story.ask('promote shop');
  await approve(story);
}

const readPause = (story: Story): string | undefined => story.findOpenOperation()?.steps.get('verify')?.pause?.why;
const readOutcome = (story: Story): string | undefined => story.listOperations().at(-1)?.ended?.outcome;

test.each([
  ['one further entrance', withEntrances(1)(SHOP), 2.5],
  ['five further entrances and a region header', withHeader(withEntrances(5)(SHOP)), 1.5],
])('a waiting verify sends at most 300 requests in five minutes, with %s', (_, config, pause_min) =>
  play(config, async (story) => {
    const readPeak = watchPeak(story);
    const repair = await story.begin('entrance:standby-503');
    await loseHomeAndPromote(story);
    await waitForEndOrQuestion(story, 15);
    await story.wait(pause_min);
    expect(readPause(story)).toMatch(/^https:\/\/api\.example\.org\S+ fails in us-west-2/);
    repair();
    await story.wait(1.2);
    expect(readOutcome(story)).toBe('succeeded');
    expect(readPeak()).toBeLessThanOrEqual(300);
  }),
);

test('verify sends at most 300 requests in five minutes while it waits for tasks', () =>
  play(SHOP, async (story) => {
    const readPeak = watchPeak(story);
    await loseHomeAndPromote(story);
    await story.attendUntil(({ steps }) => steps.has('switch-traffic') && steps.get('scale-out')?.status === 'done');
    await story.begin('tasks-do-not-start');
    story.app.services.ecs.setDesired('us-west-2', 'service/shop/web', 1);
    await waitForEndOrQuestion(story, 15);
    await story.wait(4);
    expect(readPause(story)).toMatch(/^web/);
    expect(readPeak()).toBeLessThanOrEqual(300);
  }));

test('verify stays open if a task stops writing during its wait, also after Retry', { tags: 'core' }, () =>
  play(withEntrances(1)(SHOP), async (story) => {
    const repairEntrance = await story.begin('entrance:standby-503');
    await loseHomeAndPromote(story);
    await waitForEndOrQuestion(story, 15);
    const repairTask = await story.begin('standby-task-cannot-write');
    repairEntrance();
    await story.wait(0.5);
    await story.ask('retry shop', { account: 'U0BO' });
    await story.wait(2);
    expect(story.findOpenOperation()?.steps.get('verify')).toMatchObject({ retryCount: 1 });
    expect(story.readSlack()).toMatch(/test writes? gets? HTTP 500/);
    repairTask();
    await story.wait(1);
    expect(readOutcome(story)).toBe('succeeded');
  }),
);
