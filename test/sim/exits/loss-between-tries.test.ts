import { expect, test } from 'vitest';
import { failMoveCalls } from '../../../sandbox/explorer/faults/failing-database-call.ts';
import { buildShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';
import {
  breakHome,
  countCalls,
  FAILOVER,
  getMove,
  loseHome,
  promoteInto,
  REPLICA,
  waitForOutcome,
  waitUntil,
} from './failing-call.ts';
import { approve } from './steps.ts';

const AURORA_WITH_WORKER = buildShape(['aurora', 'ecs', 'record', 'worker']);

async function wakeHomeBriefly(story: Story): Promise<void> {
  await story.wait(1);
  story.setHomeServes(true);
  await story.wait(1.2);
  await loseHome(story);
}

/** Ends the errors once Muster asks about the loss, and checks that only the new approval finishes the move. */
async function approveLargerLoss(story: Story, heal: () => void): Promise<void> {
  await waitUntil(story, () => getMove(story).rounds.at(-1)?.isRenewal, 15);
  heal();
  await story.wait(1);
  expect(story.readSlack()).toContain('of writes may be lost now');
  expect(getMove(story).noReturn).toBeUndefined();

  await approve(story);
  expect(await waitForOutcome(story, 20)).toBe('succeeded');
}

test.each([
  ['a read replica without workers', REPLICA],
  ['Aurora, which replicates its workers’ writes', AURORA_WITH_WORKER],
])('a brief return of home needs no new approval with %s', async (_, config) => {
  const broken = await tellStory(config, async (story) => {
    await loseHome(story);
    const heal = await promoteInto(story, failMoveCalls('500'));
    await wakeHomeBriefly(story);
    expect(getMove(story).home.answeredAt).toBeDefined();

    heal();
    expect(await waitForOutcome(story, 20)).toBe('succeeded');
  });
  expect(broken).toEqual([]);
});

test('people approve again if workers have run, because a replica’s lag proves nothing after home was lost', async () => {
  const broken = await tellStory(buildShape(['replica', 'ecs', 'record', 'worker']), async (story) => {
    await loseHome(story);
    const heal = await promoteInto(story, failMoveCalls('500'));
    await wakeHomeBriefly(story);

    await approveLargerLoss(story, heal);
  });
  expect(broken).toEqual([]);
});

test('if the call still fails after a new approval, people are offered Abort for a home that has come back', async () => {
  const broken = await tellStory(buildShape(['replica', 'ecs', 'record', 'worker']), async (story) => {
    await loseHome(story);
    await promoteInto(story, failMoveCalls('500'));
    await story.wait(0.5);
    story.setHomeServes(true);
    await waitUntil(story, () => getMove(story).rounds.at(-1)?.isRenewal, 8);
    await approve(story);
    expect(getMove(story).facts.verdict).toBe('impaired');

    const findPause = () => getMove(story).steps.get('promote-database')?.pause;
    await waitUntil(story, findPause, 6);
    expect(findPause()?.why).toContain('may serve users after Abort');
  });
  expect(broken).toEqual([]);
});

test('people approve again if replication stops while home cannot be fenced', async () => {
  const broken = await tellStory(REPLICA, async (story) => {
    await breakHome(story);
    await story.begin('home-apis-silent');
    await story.wait(1);
    const heal = await promoteInto(story, failMoveCalls('500'));
    await story.begin('replica-breaks');

    await approveLargerLoss(story, heal);
  });
  expect(broken).toEqual([]);
});

test('Muster holds the failover until Aurora’s lag shows that the workers’ writes were replicated', async () => {
  const broken = await tellStory(AURORA_WITH_WORKER, async (story) => {
    await loseHome(story);
    const healCalls = await promoteInto(story, failMoveCalls('500'));
    const healMetrics = await story.begin('cloudwatch-fails');
    await wakeHomeBriefly(story);

    const tries = countCalls(story, FAILOVER);
    healCalls();
    await story.wait(1);
    expect(countCalls(story, FAILOVER)).toBe(tries);

    healMetrics();
    expect(await waitForOutcome(story, 10)).toBe('succeeded');
  });
  expect(broken).toEqual([]);
});
