import { describe, expect, test } from 'vitest';
import { findStoppedCall } from '../../../core/operation/stopped-call.ts';
import { getReplicatedUntil } from '../../../core/plan/loss.ts';
import { failMoveCalls } from '../../../sandbox/explorer/faults/failing-database-call.ts';
import { failCalls } from '../../../sandbox/world/api-faults.ts';
import { buildShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';
import {
  AURORA,
  countCalls,
  FAILOVER,
  getMove,
  listOffers,
  loseHome,
  promoteInto,
  REPLICA,
  typeInTerminal,
  waitForOutcome,
  waitUntil,
} from './failing-call.ts';
import { approve, press } from './steps.ts';

/** Forces a failover out of a home that serves some users, until its first call has failed. Returns what ends the errors. */
async function forceIntoErrors(story: Story): Promise<() => void> {
  await story.begin('home-fails-60-percent');
  await story.wait(2);
  const healCalls = await story.begin('move-call-fails', failMoveCalls('500'));
  await story.ask('promote shop', { method: 'failover' });
  await approve(story);
  await waitUntil(story, () => getMove(story).noReturn, 5);
  return healCalls;
}

/** Plays until Muster holds the failover behind the offer of a detach, because `fault` hides how far replication is. */
async function holdBehindOffer(story: Story, fault = 'replication-stalls') {
  const healFence = await story.begin('home-changes-fail');
  const healCalls = await forceIntoErrors(story);
  await waitUntil(story, () => listOffers(story).includes('detach'), 5);
  const healFault = await story.begin(fault);
  await waitUntil(story, () => findStoppedCall(getMove(story)), 8);
  healCalls();
  return { healFence, healFault };
}

async function expectNoTryFor(story: Story, minutes: number): Promise<void> {
  const tries = countCalls(story, FAILOVER);
  await story.wait(minutes);
  expect([countCalls(story, FAILOVER), story.app.writerRegion()]).toEqual([tries, story.app.config.home]);
}

describe('the loss counts until home has stopped writing', () => {
  test('a fence that succeeds late releases no call, and Decline brings a new plan', { tags: 'core' }, async () => {
    const broken = await tellStory(AURORA, async (story) => {
      const { healFence } = await holdBehindOffer(story);
      healFence();
      await waitUntil(story, () => getMove(story).home.fence?.fence === 'fenced', 8);
      await expectNoTryFor(story, 1);

      expect(await press(story, 'modal:decline')).toContain('asks you to approve a new plan');
      await story.submit();
      await waitUntil(story, () => getMove(story).rounds.at(-1)?.isRenewal, 1.5);
      await approve(story);
      expect([await waitForOutcome(story, 15), getMove(story).plan.database.method]).toEqual(['succeeded', 'failover']);
    });
    expect(broken).toEqual([]);
  });

  test('a home that Muster can no longer reach may still take writes', async () => {
    const broken = await tellStory(AURORA, async (story) => {
      await holdBehindOffer(story, 'cut');
      await expectNoTryFor(story, 3);
      expect(getMove(story).home.lastObservation?.verdict).toBe('lost');
      expect(story.history.at(-1)?.committedIn).toContain(story.app.config.home);
    });
    expect(broken).toEqual([]);
  });

  test('its writes still count after a new plan has called it lost', async () => {
    const broken = await tellStory(REPLICA, async (story) => {
      await story.begin('home-changes-fail');
      await forceIntoErrors(story);
      await story.begin('cut');
      await waitUntil(story, () => getMove(story).rounds.at(-1)?.isRenewal, 6);
      await story.wait(13);
      await approve(story);
      expect(getMove(story).facts.verdict).toBe('lost');

      await waitUntil(story, () => getMove(story).rounds.length === 3, 8);
      expect(getMove(story).rounds.at(-1)?.why).toContain('of writes may be lost now');
    });
    expect(broken).toEqual([]);
  });

  test('a lost home that came back and refused its fence may take writes when it is cut off', async () => {
    const broken = await tellStory(AURORA, async (story) => {
      await loseHome(story);
      const healCalls = await promoteInto(story, failMoveCalls('500'));
      await story.begin('home-changes-fail');
      story.setHomeServes(true);
      await waitUntil(story, () => getMove(story).home.fence?.hasFailedStop, 3);
      await story.wait(0.5);
      await story.begin('cut');
      await story.wait(4);

      healCalls();
      await expectNoTryFor(story, 2);
      expect(story.readSlack()).toContain('of writes may be lost now');
    });
    expect(broken).toEqual([]);
  });

  test('tasks that restart stop the very next try, before the reconciler has seen them', async () => {
    const broken = await tellStory(AURORA, async (story) => {
      const healCalls = await forceIntoErrors(story);
      await waitUntil(story, () => getMove(story).home.fence?.fence === 'fenced', 5);
      await story.begin('replication-stalls');
      await story.wait(5);
      await waitUntil(story, () => new Date(story.now_ms()).getUTCSeconds() < 12, 2);
      await story.wait(0.2);

      await story.begin('hand:home-started');
      healCalls();
      await expectNoTryFor(story, 2);
      expect(story.readSlack()).toContain('of writes may be lost now');
    });
    expect(broken).toEqual([]);
  });

  test('a MySQL replica’s lag of 0 proves nothing once home is cut off', async () => {
    const broken = await tellStory(
      REPLICA,
      async (story) => {
        await story.begin('home-changes-fail');
        await forceIntoErrors(story);
        await story.begin('cut');
        const cutAt_ms = story.now_ms();

        await waitUntil(story, () => getMove(story).rounds.at(-1)?.isRenewal, 6);
        expect(story.readSlack()).toContain('of writes may be lost now');

        // The new request counts the loss from before the cut, too.
        const { lag, observedAt } = getMove(story).rounds.at(-1)?.facts ?? expect.unreachable();
        const replicatedUntil = getReplicatedUntil(lag, observedAt);
        expect(replicatedUntil.known && Date.parse(replicatedUntil.value)).toBeLessThanOrEqual(cutAt_ms);
      },
      { setup: { replica: 'mysql' } },
    );
    expect(broken).toEqual([]);
  });

  test('a consumer that stops late counts, although the tasks stopped at once', async () => {
    const broken = await tellStory(buildShape(['aurora', 'ecs', 'record', 'fence', 'mapping']), async (story) => {
      const healConsumer = failCalls(story.world, { action: 'UpdateEventSourceMapping', how: '500' });
      const healCalls = await forceIntoErrors(story);
      expect(getMove(story).steps.get('fence')?.outcome).toBe('done');
      await waitUntil(story, () => listOffers(story).includes('detach'), 5);
      await story.begin('replication-stalls');
      await story.wait(6);

      healConsumer();
      healCalls();
      await expectNoTryFor(story, 4);
      expect(getMove(story).home.fence?.fence).toBe('fenced');
    });
    expect(broken).toEqual([]);
  });

  test('a fence that lasts needs no new approval when replication stops', async () => {
    const broken = await tellStory(buildShape(['aurora', 'ecs', 'record', 'fence']), async (story) => {
      const healCalls = await forceIntoErrors(story);
      await story.begin('cloudwatch-fails');
      await story.begin('replication-stalls');
      await story.wait(7);

      healCalls();
      expect(await waitForOutcome(story, 10)).toBe('succeeded');
    });
    expect(broken).toEqual([]);
  });
});

describe('a held call', () => {
  test('the request, the page, the status and the terminal say why it has stopped, and Abort works', async () => {
    const broken = await tellStory(AURORA, async (story) => {
      const pages: string[] = [];
      story.world.onEffect.push(
        ({ action, input }) => void (action === 'Publish' && pages.push(JSON.stringify(input))),
      );
      const { healFence } = await holdBehindOffer(story);
      await story.wait(2);

      const reason = 'Muster has stopped trying the failover: up to \\d+ s of writes may be lost now';
      const withAdvice = new RegExp(`${reason}.*Decline\\*? brings a new plan`);
      expect(story.readSlack()).toMatch(withAdvice);
      expect(pages.filter((page) => withAdvice.test(page))).toHaveLength(1);
      expect(await press(story, 'approve')).toMatch(withAdvice);
      expect(JSON.stringify(await typeInTerminal(story, 'bo', 'status shop'))).toContain('stopped trying');

      healFence();
      await press(story, 'modal:abort', 'U0BO');
      await story.submit({ account: 'U0BO' });
      expect(await waitForOutcome(story, 3)).toBe('aborted');
    });
    expect(broken).toEqual([]);
  });

  test('it goes on without an answer once its reason has passed', async () => {
    const broken = await tellStory(AURORA, async (story) => {
      const { healFault, healFence } = await holdBehindOffer(story, 'cloudwatch-fails');
      healFault();
      healFence();

      await waitUntil(story, () => findStoppedCall(getMove(story)) === undefined, 1);
      expect(await waitForOutcome(story, 15)).toBe('succeeded');
      expect(story.readSlack()).toContain('Muster tries again');
    });
    expect(broken).toEqual([]);
  });
});
