import { expect, test } from 'vitest';
import { failMoveCalls } from '../../../sandbox/explorer/faults/failing-database-call.ts';
import { buildShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';
import {
  AURORA,
  breakHome,
  countCalls,
  FAILOVER,
  getMove,
  IN_STANDBY,
  promoteInto,
  refuseCall,
  waitUntil,
} from './failing-call.ts';
import { approve, approveEach, measureWrites } from './steps.ts';

// Each story shows a cost that Muster accepts, or what removing it would cost (docs/internals/decisions/moves.md).

const WITH_WORKER = buildShape(['aurora-cluster', 'ecs', 'record', 'worker']);
const ARMED = buildShape(['aurora-cluster', 'ecs', 'stop', 'armed']);

const FAILOVER_REFUSED = refuseCall(FAILOVER, 'InvalidGlobalClusterStateFault');

/** Loses home, and lets it return half a minute after the first refusal. Returns what ends the refusals. */
async function returnDuringRefusals(story: Story): Promise<() => void> {
  await story.wait(2);
  const heal = await story.begin('failover-refused', FAILOVER_REFUSED);
  story.setHomeServes(false);
  if (story.app.config.armed === undefined) {
    await story.wait(2);
    await story.ask('promote shop');
    await approve(story);
  }

  await waitUntil(story, () => countCalls(story, FAILOVER), 12);
  await story.wait(0.5);
  story.setHomeServes(true);
  return heal;
}

test('a slow approver is asked at most once more if home cannot be fenced and its lag has stopped', async () => {
  const broken = await tellStory(AURORA, async (story) => {
    await breakHome(story);
    await story.begin('home-apis-silent');
    await story.begin('replication-stalls');
    await story.wait(4);
    await story.ask('promote shop');
    await approve(story, 5);
    await approveEach(story, 3, 15);

    expect(getMove(story).rounds.length).toBeLessThanOrEqual(2);
    expect(story.readUsers()).toEqual(IN_STANDBY);
  });
  expect(broken).toEqual([]);
});

test('a quick approval does not cover the writes of all the time that approvers could have taken', async () => {
  const broken = await tellStory(AURORA, async (story) => {
    await story.begin('home-fails-30-percent');
    await story.begin('home-apis-silent');
    await story.begin('replication-stalls');
    await story.wait(4);
    const heal = await promoteInto(story, failMoveCalls('500'));
    await story.wait(12);
    heal();
    await story.wait(2);

    expect(story.app.writerRegion()).toBe(story.app.config.home);
    expect(story.readSlack()).toContain('of writes may be lost now');
  });
  expect(broken).toEqual([]);
});

test.each([
  ['people’s move', WITH_WORKER, 13],
  ['an automatic failover', ARMED, 9.5],
])('a home that returns for good during the refusals of %s is not waited out', async (_, config, most_min) => {
  const broken = await tellStory(config, async (story) => {
    const heal = await returnDuringRefusals(story);
    const healMetrics = await story.begin('cloudwatch-fails');
    await waitUntil(story, () => getMove(story).rounds.at(-1)?.isRenewal, 2.5);
    heal();
    healMetrics();
    await approveEach(story, 1, 15);

    expect(story.readUsers()).toEqual(IN_STANDBY);
    expect(measureWrites(story).failed_min).toBeLessThan(most_min);
  });
  expect(broken).toEqual([]);
});

test.each([
  ['people’s move', WITH_WORKER, 14.5],
  ['an automatic failover', buildShape(['aurora', 'ecs', 'stop', 'armed']), 17],
])('a brief return during the refusals of %s costs time, but no writes', async (_, config, most_min) => {
  const broken = await tellStory(config, async (story) => {
    const heal = await returnDuringRefusals(story);
    await story.wait(1.2);
    story.setHomeServes(false);
    heal();
    await approveEach(story, 3, 20);

    expect(story.readUsers()).toEqual(IN_STANDBY);
    expect(measureWrites(story).failed_min).toBeLessThan(most_min);
    expect(measureWrites(story).lost_min).toBeLessThan(0.2);
  });
  expect(broken).toEqual([]);
});

test('the request for a switchover outlasts a second loss of home, so the move stays a planned one', async () => {
  const broken = await tellStory(ARMED, async (story) => {
    const heal = await returnDuringRefusals(story);
    await story.wait(1.2);
    story.setHomeServes(false);
    await story.wait(1.5);
    story.setHomeServes(true);
    heal();
    await approveEach(story, 1.5, 15);

    expect([getMove(story).plan.database.method, story.readUsers()]).toEqual(['switchover', IN_STANDBY]);
  });
  expect(broken).toEqual([]);
});
