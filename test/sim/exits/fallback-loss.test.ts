import { expect, test } from 'vitest';
import type { Config } from '../../../core/base/config/schema.ts';
import { parseConfigOrThrow } from '../small-file.ts';
import { formatShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';
import { breakHome, countCalls, FAILOVER, getMove, refuseCall, waitForOutcome, waitUntil } from './failing-call.ts';
import { approve, measureWrites } from './steps.ts';

/** Muster asks after two minutes, which keeps the stories short. */
function buildConfig(database: 'aurora' | 'replica'): Config {
  const file = JSON.parse(formatShape([database, 'ecs', 'record', 'worker']));
  file.applications.shop.database.stuckAfter_minutes = 2;
  return parseConfigOrThrow(JSON.stringify(file));
}

function getStatedLoss_s(story: Story): number {
  const loss_s = getMove(story).rounds.at(-1)?.facts.expectedLoss_s;
  return loss_s?.known ? loss_s.value : expect.unreachable();
}

async function promoteUntilQuestion(story: Story, method?: string): Promise<void> {
  await story.ask('promote shop', method === undefined ? {} : { method });
  await approve(story);
  await waitUntil(story, () => getMove(story).rounds[1], 15);
  expect(getStatedLoss_s(story)).toBeLessThan(300);
}

/** Muster offers a failover only in an outage. Home takes some writes until the switchover's phase `verify` has ended. */
async function stickSwitchover(story: Story, phase: 'rds.switchover' | 'rds.switchover-verify'): Promise<void> {
  await story.begin('switchover-hangs', {
    hinders: ['database'],
    begin: ({ app, world }) => {
      app.fail(app.config.home, { status: 503, share: 0.5, inTurn: true });
      world.environment.fix(phase, 3_600_000);
      return () => undefined;
    },
  });
  await promoteUntilQuestion(story);
}

async function expectCallAfterRounds(story: Story, count: number, action: string = FAILOVER): Promise<void> {
  await waitUntil(story, () => countCalls(story, action) > 0 || getMove(story).rounds.length > count, 6);
  expect(getMove(story).rounds).toHaveLength(count);
}

test('a read-only home that is lost after the question causes no further question, and no page about a growing loss', async () => {
  const broken = await tellStory(buildConfig('aurora'), async (story) => {
    await stickSwitchover(story, 'rds.switchover');
    story.setHomeServes(false);
    await approve(story, 6);

    await expectCallAfterRounds(story, 2);
    expect(await waitForOutcome(story, 10)).toBe('succeeded');
    expect(getMove(story).users.filter(({ isLossGrowing }) => isLossGrowing)).toEqual([]);
    expect(measureWrites(story).lost_min * 60).toBeLessThan(getStatedLoss_s(story));
  });
  expect(broken).toEqual([]);
});

test('people are asked once more if home writes on and replication stalls after the question', async () => {
  const broken = await tellStory(buildConfig('aurora'), async (story) => {
    await stickSwitchover(story, 'rds.switchover-verify');
    await story.begin('replication-stalls');
    await approve(story, 5);

    await waitUntil(story, () => getMove(story).rounds[2], 5);
    expect(countCalls(story, FAILOVER)).toBe(0);
    expect(getMove(story).rounds[2]?.plan.maxLoss_s).toBeNull();

    await approve(story);
    await expectCallAfterRounds(story, 3);
  });
  expect(broken).toEqual([]);
});

test('the question about a detach after a refused failover states the current loss', async () => {
  const broken = await tellStory(buildConfig('aurora'), async (story) => {
    await breakHome(story);
    await story.begin('failover-refused', refuseCall(FAILOVER, 'InvalidParameterCombination'));
    await story.wait(2);
    await promoteUntilQuestion(story, 'failover');

    await approve(story, 5);
    await expectCallAfterRounds(story, 2, 'RemoveFromGlobalCluster');
  });
  expect(broken).toEqual([]);
});

test('a read replica’s fallback states the current loss, and a slow approval needs no further question', async () => {
  const broken = await tellStory(buildConfig('replica'), async (story) => {
    await story.begin('home-changes-fail');
    await promoteUntilQuestion(story);

    await approve(story, 5);
    await expectCallAfterRounds(story, 2, 'PromoteReadReplica');
  });
  expect(broken).toEqual([]);
});
