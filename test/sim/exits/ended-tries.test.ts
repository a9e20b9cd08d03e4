import { expect, test } from 'vitest';
import { canOfferAbort } from '../../../core/approvals/open-choices.ts';
import type { Config } from '../../../core/base/config/schema.ts';
import { findStoppedCall } from '../../../core/operation/stopped-call.ts';
import { failMoveCalls } from '../../../sandbox/explorer/faults/failing-database-call.ts';
import { type Story, tellStory } from '../stories/story.ts';
import {
  AURORA,
  breakHome,
  countCalls,
  FAILOVER,
  getMove,
  listOffers,
  loseHome,
  promoteInto,
  REPLICA,
  refuseCall,
  waitForOutcome,
  waitUntil,
} from './failing-call.ts';
import { approve, press } from './steps.ts';

const play = async (config: Config, tell: (story: Story) => Promise<void>): Promise<void> =>
  expect(await tellStory(config, tell)).toEqual([]);

async function expectAbortToWork(story: Story): Promise<void> {
  expect(canOfferAbort(getMove(story))).toBe(true);
  await story.wait(0.2);
  await press(story, 'modal:abort', 'U0BO');
  await story.submit({ account: 'U0BO' });
  expect(await waitForOutcome(story, 5)).toBe('aborted');
}

test('Abort opens after AWS has denied a retry, and the pause keeps its reason', () =>
  play(AURORA, async (story) => {
    await loseHome(story);
    const heal = await promoteInto(story, failMoveCalls('500'));
    await story.wait(1);
    heal();
    await story.begin('failover-denied', refuseCall(FAILOVER, 'AccessDenied'));
    await story.wait(1.5);

    expect(getMove(story).steps.get('promote-database')?.pause?.why).toContain('AccessDenied');
    await expectAbortToWork(story);
  }));

test('if tasks restart during a replica’s failing promotion, people get one offer to force it, and Abort', () =>
  play(REPLICA, async (story) => {
    await promoteInto(story, failMoveCalls('500'));
    await story.wait(1);
    await story.begin('hand:home-started');
    await story.wait(3);

    expect(listOffers(story)).toEqual(['detach']);
    await expectAbortToWork(story);
  }));

test('after people have passed over both offers to force a promotion, Retry brings another', () =>
  play(REPLICA, async (story) => {
    const heal = await promoteInto(story, failMoveCalls('500'));
    await story.begin('hand:home-started');
    for (const offerCount of [1, 2]) {
      await waitUntil(story, () => listOffers(story).length === offerCount, 4);
      await story.wait(0.2);
      await press(story, 'modal:decline');
      await story.submit();
    }
    await waitUntil(story, () => getMove(story).steps.get('promote-database')?.pause, 1);
    heal();

    await story.people.attend('approve', 20);
    expect([listOffers(story).length, getMove(story).ended?.outcome]).toEqual([3, 'succeeded']);
  }));

test('a failing promotion that has to wait for the replica’s lag says so, and asks after three minutes', () =>
  play(REPLICA, async (story) => {
    await promoteInto(story, failMoveCalls('500'));
    await story.begin('cloudwatch-fails');

    await waitUntil(story, () => findStoppedCall(getMove(story)), 1.5);
    await waitUntil(story, () => getMove(story).steps.get('promote-database')?.pause, 3);
    await expectAbortToWork(story);
  }));

test('a failing promotion needs no new proof of the last writes when the reconciler confirms the fence', () =>
  play(REPLICA, async (story) => {
    const heal = await promoteInto(story, failMoveCalls('500'));
    await waitUntil(story, () => getMove(story).home.fence, 1.5);
    await story.wait(0.6);
    expect(findStoppedCall(getMove(story))).toBeUndefined();

    heal();
    expect(await waitForOutcome(story, 15)).toBe('succeeded');
  }));

test('the offer to force a refused promotion stays open when Abort opens beside it', () =>
  play(REPLICA, async (story) => {
    await promoteInto(story, refuseCall('PromoteReadReplica', 'InvalidDBInstanceState'));
    await waitUntil(story, () => listOffers(story).length, 11);
    await story.wait(1);

    expect(getMove(story).rounds.at(-1)?.decision).toBeUndefined();
    await expectAbortToWork(story);
  }));

test('the loss of home replaces the request to approve a planned move again with a forced one', () =>
  play(AURORA, async (story) => {
    const heal = await promoteInto(story, failMoveCalls('500'));
    await waitUntil(story, () => getMove(story).rounds.at(-1)?.isRenewal, 5);
    await loseHome(story);
    heal();

    await waitUntil(story, () => listOffers(story).includes('failover'), 2);
    await approve(story, 0.2);
    expect(await waitForOutcome(story, 10)).toBe('succeeded');
  }));

test('tasks that restart between refused tries count for the loss', { tags: 'core' }, () =>
  play(AURORA, async (story) => {
    await breakHome(story);
    await story.wait(2);
    const heal = await story.begin('failover-refused', refuseCall(FAILOVER, 'InvalidGlobalClusterStateFault'));
    await story.ask('promote shop', { method: 'failover' });
    await approve(story);
    await waitUntil(
      story,
      () => listOffers(story).includes('detach') && getMove(story).home.fence?.fence === 'fenced',
      8,
    );
    await story.begin('replication-stalls');
    await story.wait(4);
    expect(findStoppedCall(getMove(story))).toBeUndefined();

    await story.begin('hand:home-started');
    await story.wait(1);
    const tries = countCalls(story, FAILOVER);
    heal();
    await story.wait(1);

    expect(countCalls(story, FAILOVER)).toBe(tries);
    expect(story.readSlack()).toContain('of writes may be lost now');
  }),
);

test('a lost home that answers between refused tries counts as writing, because no one fences it', () =>
  play(AURORA, async (story) => {
    await loseHome(story);
    const heal = await promoteInto(story, refuseCall(FAILOVER, 'InvalidGlobalClusterStateFault'));
    await waitUntil(story, () => listOffers(story).includes('detach'), 5);
    await story.begin('cloudwatch-fails');
    await breakHome(story);
    story.setHomeServes(true);

    await waitUntil(story, () => findStoppedCall(getMove(story)), 3);
    heal();
    await story.wait(1);
    expect(getMove(story).database).toBeUndefined();
  }));
