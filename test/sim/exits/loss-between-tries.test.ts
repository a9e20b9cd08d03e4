import { expect, test } from 'vitest';
import { failMoveCalls } from '../../../sandbox/explorer/failing-database-call.ts';
import { buildShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';
import { breakHome, getMove, loseHome, promoteInto, REPLICA, waitForOutcome, waitUntil } from './failing-call.ts';
import { approve } from './steps.ts';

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
  ['Aurora, which replicates its workers’ writes', buildShape(['aurora', 'ecs', 'record', 'worker'])],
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

test('people approve again if workers may have written what the replica lacks', async () => {
  const broken = await tellStory(buildShape(['replica', 'ecs', 'record', 'worker']), async (story) => {
    await loseHome(story);
    const heal = await promoteInto(story, failMoveCalls('500'));
    await story.begin('replica-breaks');
    await wakeHomeBriefly(story);

    await approveLargerLoss(story, heal);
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
