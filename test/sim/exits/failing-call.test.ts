import { expect, test } from 'vitest';
import type { Config } from '../../../core/base/config/schema.ts';
import { delayMoveCall, failMoveCalls } from '../../../sandbox/explorer/faults/failing-database-call.ts';
import { Team } from '../../../sandbox/explorer/people/team.ts';
import { isWaitingForPeople } from '../../../sandbox/explorer/rules/rule.ts';
import { buildShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';
import {
  AT_HOME,
  AURORA,
  breakHome,
  countCalls,
  FAILOVER,
  getMove,
  listOffers,
  loseHome,
  promoteInto,
  REPLICA,
  SWITCHOVER,
  typeInTerminal,
  waitForOutcome,
  waitUntil,
} from './failing-call.ts';
import { approve, press, waitForEndOrQuestion } from './steps.ts';

const ARMED = buildShape(['aurora', 'ecs', 'stop', 'armed']);

const play = async (config: Config, tell: (story: Story) => Promise<void>): Promise<void> =>
  expect(await tellStory(config, tell)).toEqual([]);

const withShortApproval = (config: Config): Config => ({
  ...config,
  approvals: { ...config.approvals, promote: { ...config.approvals.promote, valid_minutes: 7 } },
});

async function failArmedPromote(story: Story): Promise<() => void> {
  await story.wait(2);
  const heal = await story.begin('move-call-fails');
  await loseHome(story);
  await waitUntil(story, () => countCalls(story, FAILOVER), 10);
  return heal;
}

test('an automatic failover outlasts five minutes of errors', () =>
  play(ARMED, async (story) => {
    const heal = await failArmedPromote(story);
    await story.wait(5);
    expect(listOffers(story)).toEqual(['detach']);

    heal();
    expect(await waitForOutcome(story, 10)).toBe('succeeded');
  }));

test('an automatic failover outlasts a home that answers for a moment', () =>
  play(ARMED, async (story) => {
    const heal = await failArmedPromote(story);
    await story.wait(1);
    story.setHomeServes(true);
    await story.wait(1.2);
    await loseHome(story);
    expect(getMove(story).home.answeredAt).toBeDefined();

    heal();
    expect(await waitForOutcome(story, 10)).toBe('succeeded');
  }));

test('a home that stays back stays fenced until people abort', () =>
  play(ARMED, async (story) => {
    await failArmedPromote(story);
    await story.wait(1);
    story.setHomeServes(true);

    await story.wait(7);
    expect(getMove(story).home.restoration).toBeUndefined();

    await story.look('abort shop');
    await waitUntil(story, () => story.readUsers().join() === AT_HOME.join(), 4);
  }));

test('a planned move that has stopped home outlasts five minutes of errors', { tags: 'core' }, () =>
  play(REPLICA, async (story) => {
    const heal = await promoteInto(story, failMoveCalls('500'));
    await story.wait(5);
    expect(story.pages.join()).toContain('AWS does not accept the promotion');

    heal();
    await waitUntil(story, () => story.pages.join().includes('no longer needs your decision'), 2);
    expect(story.readSlack()).not.toContain('Move the traffic* begins');
    expect(await waitForOutcome(story, 20)).toBe('succeeded');
  }),
);

test('Muster keeps trying the approved failover after people decline the detach', () =>
  play(AURORA, async (story) => {
    await loseHome(story);
    const heal = await promoteInto(story, failMoveCalls('500'));
    await story.wait(4);
    await story.look('decline shop not yet');
    await story.wait(1);
    expect(getMove(story).rounds.at(-1)?.decision?.outcome).toBe('declined');

    heal();
    expect(await waitForOutcome(story, 8)).toBe('succeeded');
  }));

test('declining the detach ends Muster’s own approval, as the dialog says', () =>
  play(ARMED, async (story) => {
    const heal = await failArmedPromote(story);
    await story.wait(4);
    expect(await press(story, 'modal:decline')).toContain('ends Muster’s own approval');
    await story.submit();
    await waitUntil(story, () => getMove(story).rounds.at(-1)?.isRenewal, 2);

    heal();
    await approve(story);
    expect(await waitForOutcome(story, 8)).toBe('succeeded');
  }));

test.each([1, 4])('a lost home that answers for a moment, %d min into the errors, ends no rescue', (minutes) =>
  play(AURORA, async (story) => {
    await loseHome(story);
    const heal = await promoteInto(story, failMoveCalls('500'));
    await story.wait(minutes);
    story.setHomeServes(true);
    await story.wait(1.2);
    await loseHome(story);
    await story.wait(2);
    expect(getMove(story).home.answeredAt).toBeDefined();
    expect(getMove(story).rounds.at(-1)).toMatchObject({
      decision: undefined,
      plan: { database: { method: 'detach' } },
    });

    heal();
    expect(await waitForOutcome(story, 8)).toBe('succeeded');
  }),
);

test('people can abort if home returns while the failover and then the detach fail', () =>
  play(AURORA, async (story) => {
    await loseHome(story);
    await promoteInto(story, failMoveCalls('500'));
    await waitForEndOrQuestion(story, 5);
    await approve(story);
    story.setHomeServes(true);
    await story.wait(5);

    await story.look('abort shop');
    expect(await waitForOutcome(story, 2)).toBe('aborted');
    await waitUntil(story, () => story.readUsers().join() === AT_HOME.join(), 4);
  }));

test('home’s return replaces the offer of a detach with Abort', () =>
  play(AURORA, async (story) => {
    await loseHome(story);
    await promoteInto(story, failMoveCalls('500'));
    await story.wait(4);
    expect(await story.look('abort shop')).toContain('may still take effect');
    story.setHomeServes(true);
    await story.wait(3);

    await story.look('abort shop');
    expect(await waitForOutcome(story, 2)).toBe('aborted');
    await waitUntil(story, () => story.readUsers().join() === AT_HOME.join(), 4);
  }));

test('errors that follow a refusal lead to the detach too', () =>
  play(AURORA, async (story) => {
    await loseHome(story);
    const refusal = {
      kind: 'error',
      code: 'InvalidGlobalClusterStateFault',
      status: 400,
      latency_ms: 80,
      message: 'busy',
    } as const;
    const refusals = [refusal];
    story.world.rules.push(({ action }) => (action === FAILOVER ? refusals.pop() : undefined));
    await promoteInto(story, failMoveCalls('500'));
    await waitForEndOrQuestion(story, 8);
    expect(listOffers(story)).toEqual(['detach']);
  }));

test.each([0, 4])('no failover stays on offer if users recover %d min into a failing switchover', (minutes) =>
  play(AURORA, async (story) => {
    const repair = await breakHome(story);
    await promoteInto(story, failMoveCalls('500'));
    await story.wait(minutes);
    repair();
    await story.wait(5);
    const forcedRounds = getMove(story).rounds.filter(({ plan }) => plan.forced);
    expect(forcedRounds.map(({ decision }) => decision?.outcome)).toEqual(minutes === 0 ? [] : ['not-needed']);

    await story.look('abort shop');
    expect(await waitForOutcome(story, 2)).toBe('aborted');
  }),
);

test('no failover follows a switchover that AWS accepts between the two votes', () =>
  play(AURORA, async (story) => {
    await breakHome(story);
    const heal = await promoteInto(story, failMoveCalls('500', SWITCHOVER));
    await story.wait(4);
    await typeInTerminal(story, 'bo', 'approve shop');
    expect(getMove(story).rounds[1]?.votes).toHaveLength(1);

    heal();
    await waitUntil(
      story,
      () => story.world.calls.some(({ action, outcome }) => action === SWITCHOVER && outcome === 'ok'),
      2,
    );
    await typeInTerminal(story, 'chen', 'approve shop');
    expect([await waitForOutcome(story, 8), countCalls(story, FAILOVER)]).toEqual(['succeeded', 0]);
  }));

test('Abort stays open after Retry, only to approvers, and shows as pending', () =>
  play(REPLICA, async (story) => {
    await story.begin('move-call-fails');
    await story.ask('promote shop', { account: 'U0DEE' });
    await approve(story);
    await waitForEndOrQuestion(story, 10);
    await story.wait(0.25);
    await new Team(story, {}).decide(getMove(story), 'retry');
    await waitUntil(story, () => !isWaitingForPeople(getMove(story)), 1);

    expect(await story.look('abort shop', { account: 'U0DEE' })).toContain('only an approver');
    expect(await story.look('abort shop')).toMatch(/ABORT PENDING[\s\S]*The abort is pending/);
    expect(await waitForOutcome(story, 2)).toBe('aborted');
    expect(story.readSlack()).not.toContain('AWS refused it');
  }));

test('a try that takes effect just after Abort overtakes it, and people are told', () =>
  play(REPLICA, async (story) => {
    await promoteInto(story, delayMoveCall(300));
    await story.wait(4.6);
    await story.look('abort shop');

    expect(await waitForOutcome(story, 20)).toBe('succeeded');
    expect(story.readSlack()).toContain('The abort came too late');
    expect(getMove(story).pendingAbort).toBeUndefined();
  }));

test('Abort closes again if the promotion begins after its approval has expired', () =>
  play(withShortApproval(REPLICA), async (story) => {
    await promoteInto(story, delayMoveCall(480));
    await waitUntil(story, () => getMove(story).noReturn === undefined, 7.5);
    await waitUntil(story, () => getMove(story).database?.movement === 'moving', 5);

    expect(await story.look('abort shop')).toContain('can no longer be aborted');
    expect(await waitForOutcome(story, 20)).toBe('succeeded');
  }));

test('if home is promoted after its failback was aborted, Muster neither adopts it nor says that users are down', async () => {
  const broken = await tellStory(REPLICA, async (story) => {
    await story.run('promote shop');
    await story.wait(2);
    await story.begin('move-call-late', delayMoveCall(500));
    await story.ask('failback shop');
    await story.attendUntil(({ noReturn }) => noReturn?.act.kind === 'move-writer');
    await waitForEndOrQuestion(story, 5);
    await story.look('abort shop');
    expect(await waitForOutcome(story, 2)).toBe('aborted');

    await story.wait(12);
    expect(story.pages.join()).toContain('two writers');
    expect(story.readSlack()).not.toContain('shop is down');
    expect(await story.look('failback shop')).not.toContain('[Request approval]');
  });
  // Nothing can prevent the second writer.
  expect(broken.map(({ rule }) => rule)).toEqual(['one-writer']);
});

test('the pause after a declined renewal keeps its advice', () =>
  play(AURORA, async (story) => {
    await promoteInto(story, failMoveCalls('500'));
    await waitForEndOrQuestion(story, 5);
    await story.look('decline shop not now');
    await story.wait(0.5);
    expect(story.readSlack()).toMatch(/DECISION NEEDED.*\n.*Abort keeps users in us-east-2/);
  }));
