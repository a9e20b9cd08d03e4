import { expect, test } from 'vitest';
import { buildShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';
import { breakHome, countCalls, FAILOVER, getMove, waitForOutcome, waitUntil } from './failing-call.ts';
import { approve, measureWrites } from './steps.ts';

const SHAPE = buildShape(['aurora', 'ecs', 'stop']);

/** Begins a promote under the page's "Slow failover". */
async function promoteSlowly(story: Story): Promise<void> {
  await story.begin('slow-failover', {
    hinders: ['database'],
    begin: ({ world }) => {
      for (const name of ['rds.failover', 'rds.switchover'] as const) world.environment.fix(name, 16 * 60_000);
      return () => undefined;
    },
  });
  await story.ask('promote shop');
  await approve(story);
}

async function measureOutage_min(attend: (story: Story) => Promise<unknown>): Promise<number> {
  let failed_min = 0;
  const broken = await tellStory(SHAPE, async (story) => {
    await promoteSlowly(story);
    await attend(story);
    expect(await waitForOutcome(story, 25)).toBe('succeeded');

    expect(story.readSlack()).toContain('Muster offers no failover, because it expects AWS to refuse one');
    expect([getMove(story).rounds.length, countCalls(story, FAILOVER)]).toEqual([1, 0]);
    failed_min = measureWrites(story).failed_min;
  });
  expect(broken).toEqual([]);
  return failed_min;
}

test('a slow switchover from a healthy home offers no failover, and an answer does not prolong the outage', async () => {
  const unanswered_min = await measureOutage_min(async () => undefined);
  const answered_min = await measureOutage_min((story) => story.people.attend('approve', 25));

  expect(unanswered_min).toBeGreaterThan(15);
  // Users are sampled every few seconds.
  expect(answered_min).toBeLessThanOrEqual(unanswered_min + 0.1);
});

test('in an outage, the question says that a failover can only be tried, and what that costs', async () => {
  const broken = await tellStory(SHAPE, async (story) => {
    await breakHome(story);
    await story.wait(2);
    await promoteSlowly(story);
    await waitUntil(story, () => getMove(story).rounds[1], 15);
    await story.wait(0.3);

    expect(story.readSlack()).toMatch(/Approve\W+tries a failover, which AWS will probably refuse/);
    expect(story.readSlack()).toMatch(/first stops us-east-2\. If the switchover ends after all, users may wait/);
    expect(story.readSlack()).not.toContain('forces a failover');
  });
  expect(broken).toEqual([]);
});

test('if home is lost while the switchover is stuck, people can still force the move', async () => {
  const broken = await tellStory(SHAPE, async (story) => {
    await promoteSlowly(story);
    await waitUntil(story, () => getMove(story).steps.get('promote-database')?.pause, 15);
    story.world.environment.fix('rds.failover', 120_000);
    story.setHomeServes(false);
    await waitUntil(story, () => getMove(story).rounds[1], 6);
    await approve(story);

    expect(await waitForOutcome(story, 10)).toBe('succeeded');
  });
  expect(broken).toEqual([]);
});
