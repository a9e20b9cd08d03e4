import { describe, expect, test } from 'vitest';
import { createVotingContext, evaluateQuorum, formatRemainingApprovers } from '../../../core/approvals/quorum.ts';
import { getApprovalRule } from '../../../core/approvals/rule.ts';
import { evaluateVote, type VoteRequest } from '../../../core/approvals/votes.ts';
import type { ApprovalConfig } from '../../../core/base/config/schema.ts';
import { known } from '../../../core/base/observed.ts';
import { checkRole, checkSlackAccount, findIdentity } from '../../../core/base/people.ts';
import type { StepId } from '../../../core/base/step-rules.ts';
import type { NewEvent } from '../../../core/events/events.ts';
import { getCurrentRound, type Operation } from '../../../core/operation/operation.ts';
import { getOperationConfig } from '../../../core/operation/self-test.ts';
import { createTerms } from '../../../core/plan/terms.ts';
import { createSelfTestPlan } from '../../../core/status/self-test/self-test.ts';
import { FAILOVER } from '../acts.ts';
import {
  approvedOperation,
  buildPlanAndFacts,
  buildTestConfig,
  castVote,
  eventAt,
  foldEvents,
  listMembers,
  listRequestEvents,
  NONCE,
  observedDatabase,
  STANDBY,
  TERMS,
  timeAt,
} from '../fixture.ts';

const { plan, facts } = buildPlanAndFacts();
const CONFIG = buildTestConfig();
const rule = (change = {}): ApprovalConfig => ({ ...getApprovalRule({ plan, request: { terms: TERMS } }), ...change });
const asked = (...votes: Parameters<typeof foldEvents>[1] & object): Operation =>
  foldEvents(listRequestEvents(plan, facts), votes);

function state(operation: Operation, at = timeAt(100), by = rule(), of = CONFIG) {
  const round = getCurrentRound(operation);
  if (round === undefined) throw new Error('no one was asked');
  return evaluateQuorum({ config: of, rule: by, operation }, round, at);
}

describe('the quorum', () => {
  test('an approver’s request counts as the first vote', () => {
    expect(state(asked())).toEqual({ state: 'pending', approverIds: ['ana'], missingCount: 1 });
  });
  test('a second approver completes the quorum', () => {
    const votes = asked(castVote('bo', 'approve', 50, plan));
    expect(state(votes)).toEqual({ state: 'approved', by: ['ana', 'bo'], at: timeAt(50) });
  });
  test('a request by a non-approver does not count as a vote', () => {
    const of = (...votes: Parameters<typeof foldEvents>[1] & object) =>
      foldEvents(listRequestEvents(plan, facts, 'dee'), votes);
    expect(state(of(castVote('bo', 'approve', 50, plan)))).toMatchObject({ state: 'pending', missingCount: 1 });
    expect(state(of(castVote('bo', 'approve', 50, plan), castVote('chen', 'approve', 51, plan)))).toMatchObject({
      by: ['bo', 'chen'],
    });
  });
  test('repeated votes by one person count once', () => {
    const twice = asked(castVote('ana', 'approve', 40, plan), castVote('ana', 'approve', 50, plan));
    expect(state(twice)).toMatchObject({ state: 'pending', approverIds: ['ana'] });
  });
  test('a vote of a person who is no longer an approver does not count', () => {
    const less = buildTestConfig((raw) => {
      Object.assign((raw['people'] as Record<string, object>)['bo'] ?? {}, { approver: false });
    });
    expect(state(asked(castVote('bo', 'approve', 50, plan)), timeAt(100), rule(), less).state).toBe('pending');
  });
  test('two other approvers are needed when `requesterCounts` is false', () => {
    const strict = rule({ requesterCounts: false });
    const one = asked(castVote('ana', 'approve', 40, plan), castVote('bo', 'approve', 50, plan));
    expect(state(one, timeAt(100), strict)).toMatchObject({ state: 'pending', approverIds: ['bo'], missingCount: 1 });
    const two = asked(castVote('bo', 'approve', 50, plan), castVote('chen', 'approve', 55, plan));
    expect(state(two, timeAt(100), strict)).toMatchObject({ state: 'approved', by: ['bo', 'chen'] });
  });
  test('a single decline rejects the request', () => {
    const declined = asked(castVote('chen', 'decline', 50, plan, { reason: 'home is back' }));
    expect(state(declined)).toEqual({ state: 'declined', by: ['chen'], reason: 'home is back' });
  });
  test('an accepted decline overrides an approving vote in either order', () => {
    const no = castVote('chen', 'decline', 50, plan);
    const yes = castVote('bo', 'approve', 50, plan);
    expect(state(asked(no, yes)).state).toBe('declined');
    // Bo was no approver when the decline was accepted. A deployment has made them one since.
    expect(state(asked(yes, no)).state).toBe('declined');
  });
  test('a decline that arrives after the decision changes nothing', () => {
    const decided: NewEvent = {
      type: 'approval-decided',
      by: 'muster',
      data: { round: 1, decision: 'approved', by: ['ana', 'bo'], votes: { seq: 0, mac: '' } },
    };
    const votes = [castVote('bo', 'approve', 50, plan), castVote('chen', 'decline', 70, plan)];
    expect(state(foldEvents([...listRequestEvents(plan, facts), eventAt(decided, 60)], votes)).state).toBe('approved');
  });
  test('a request expires only after its deadline has passed', () => {
    expect(state(asked(), timeAt(900)).state).toBe('pending');
    expect(state(asked(), timeAt(901)).state).toBe('expired');
  });
  test('an approved request does not expire', () => {
    expect(state(asked(castVote('bo', 'approve', 50, plan)), timeAt(9000)).state).toBe('approved');
  });
  test('an abort overrides an approval', () => {
    const aborted = asked(
      castVote('bo', 'approve', 50, plan),
      castVote('chen', 'abort', 60, plan, { reason: 'wrong one' }),
    );
    expect(state(aborted)).toEqual({ state: 'aborted', by: ['chen'], reason: 'wrong one' });
  });
  test('the requester must vote again when the plan changes', () => {
    const fresh = { ...plan, maxLoss_s: 900 };
    const again: NewEvent = {
      type: 'approval-asked',
      by: 'step:preflight',
      data: {
        round: 2,
        planHash: 'other',
        deadline: timeAt(2000),
        why: 'the lag grew',
        plan: fresh,
        facts,
        nonce: 'n',
      },
    };
    expect(state(approvedOperation([eventAt(again, 70)]))).toMatchObject({
      state: 'pending',
      approverIds: [],
      missingCount: 2,
    });
  });
});

describe('a vote', () => {
  const request = (slackUser: string, change: Partial<VoteRequest> = {}): VoteRequest => ({
    slackUser,
    choice: 'approve',
    round: 1,
    nonce: NONCE,
    step: undefined,
    reason: undefined,
    ...change,
  });
  const judged = (operation: Operation, of: VoteRequest, at = timeAt(100), by = rule()): string => {
    const judgement = evaluateVote({ config: CONFIG, rule: by, operation }, of, at);
    return judgement.accepted ? `accepted: ${judgement.identity.id}` : judgement.refusal.code;
  };

  test('accepts a vote from a second approver', () => expect(judged(asked(), request('U0BO'))).toBe('accepted: bo'));
  test('refuses a vote from an unlisted Slack account', () =>
    expect(judged(asked(), request('U0EVE'))).toBe('not-listed'));
  test('refuses a vote from a person who is not an approver', () =>
    expect(judged(asked(), request('U0DEE'))).toBe('not-an-approver'));
  test.each(['U0ANA', 'U0ANA2'])('refuses the requester’s vote from their Slack account %s', (account) =>
    expect(judged(asked(), request(account))).toBe('requester-does-not-count'),
  );
  test('refuses a second vote from the same person', () => {
    const wanting = rule({ people: 3 });
    expect(judged(asked(castVote('bo', 'approve', 50, plan)), request('U0BO'), timeAt(100), wanting)).toBe(
      'already-voted',
    );
  });
  test('refuses a vote after the quorum is reached', () =>
    expect(judged(asked(castVote('bo', 'approve', 50, plan)), request('U0CHEN'))).toBe('already-decided'));
  test('refuses a vote after a decline', () =>
    expect(judged(asked(castVote('bo', 'decline', 50, plan)), request('U0CHEN'))).toBe('already-decided'));
  test('refuses a vote after the deadline', () =>
    expect(judged(asked(), request('U0BO'), timeAt(901))).toBe('request-expired'));
  test('refuses a vote for an expired request that has been renewed', () => {
    const decision = { round: 1, decision: 'expired', by: [], votes: { seq: 0, mac: '' } } as const;
    const again = { round: 2, planHash: 'x', deadline: timeAt(1800), why: null, nonce: NONCE } as const;
    const renewed = foldEvents([
      ...listRequestEvents(plan, facts),
      eventAt({ type: 'approval-decided', by: 'muster', data: decision }, 900),
      eventAt({ type: 'approval-asked', by: 'step:read-approval', data: again }, 901),
    ]);
    expect(judged(renewed, request('U0BO'), timeAt(910))).toBe('request-renewed');
  });
  test('refuses a vote from another round’s button', () =>
    expect(judged(asked(), request('U0BO', { round: 2 }))).toBe('request-outdated'));
  test.each([
    ['without', undefined],
    ['with another round’s', 'f3a1c9aa-7a30-4f0e-9d4e-0f9a2f6c1d10'],
  ])('refuses an approval %s nonce', (_, nonce) =>
    expect(judged(asked(), request('U0BO', { nonce }))).toBe('request-outdated'),
  );

  describe('Decline and Abort', () => {
    const stop = (who: string, choice: 'decline' | 'abort') => request(who, { choice, nonce: undefined });
    const call = { step: 'promote-database', act: FAILOVER, noReturn: true } as const;
    test('only approvers and the requester can decline or abort', () => {
      const dees = foldEvents(listRequestEvents(plan, facts, 'dee'));
      for (const choice of ['decline', 'abort'] as const) {
        expect(judged(asked(), stop('U0ANA', choice))).toBe('accepted: ana');
        expect(judged(dees, stop('U0DEE', choice))).toBe('accepted: dee');
        expect(judged(asked(), stop('U0DEE', choice))).toBe('not-an-approver');
        expect(judged(dees, stop('U0EVE', choice))).toBe('not-listed');
      }
      expect(judged(dees, request('U0DEE'))).toBe('not-an-approver');
    });
    test('the refusal of a late decline suggests Abort while that is still possible', () => {
      expect(judged(approvedOperation(), stop('U0CHEN', 'decline'))).toBe('declined-too-late');
      const late = evaluateVote(
        { config: CONFIG, rule: rule(), operation: approvedOperation() },
        stop('U0CHEN', 'decline'),
        timeAt(100),
      );
      expect(late.accepted ? '' : late.refusal.next).toContain('/dr abort shop');
      const called = approvedOperation([eventAt({ type: 'step-acting', by: 'step:promote-database', data: call }, 80)]);
      expect(judged(called, stop('U0CHEN', 'decline'))).toBe('past-no-return');
    });
  });

  describe('Abort', () => {
    const abort = request('U0CHEN', { choice: 'abort' });
    const call = { step: 'promote-database', act: FAILOVER, noReturn: true } as const;
    test('accepts an abort before and after the approval', () => {
      expect(judged(asked(), abort)).toBe('accepted: chen');
      expect(judged(approvedOperation(), abort)).toBe('accepted: chen');
    });
    test('refuses an abort after the first irreversible call', () => {
      const called = approvedOperation([eventAt({ type: 'step-acting', by: 'step:promote-database', data: call }, 80)]);
      expect(judged(called, abort)).toBe('past-no-return');
    });
    test('refuses an abort if the writer had already moved at planning time', () => {
      const there = buildPlanAndFacts('lost', {
        topology: { database: known(observedDatabase({ members: listMembers('standby') })) },
      });
      const operation = foldEvents(listRequestEvents(there.plan, there.facts));
      expect(judged(operation, abort)).toBe('past-no-return');
      const refusal = evaluateVote(createVotingContext(buildTestConfig(), operation), abort, timeAt(30));
      expect(refusal.accepted ? '' : refusal.refusal.sentence).toContain(STANDBY);
    });
    test('refuses an abort once the writer is observed in the target region', () => {
      const underWay = buildPlanAndFacts('lost', {
        topology: { database: known(observedDatabase({ status: 'failing-over' })) },
      });
      const look = { step: 'promote-database', movement: 'settled', says: '' } as const;
      const seen = (writer: string) =>
        eventAt({ type: 'database-observed', by: 'step:promote-database', data: { ...look, writer } }, 80);
      expect(judged(approvedOperation([], underWay), abort)).toBe('accepted: chen');
      expect(judged(approvedOperation([seen('us-east-1')], underWay), abort)).toBe('accepted: chen');
      expect(judged(approvedOperation([seen('us-west-2')], underWay), abort)).toBe('past-no-return');
    });
    test('refuses an abort after the operation has ended', () => {
      const ended = { outcome: 'succeeded', why: '' } as const;
      const over = approvedOperation([eventAt({ type: 'operation-ended', by: 'step:report', data: ended }, 400)]);
      expect(judged(over, abort)).toBe('operation-over');
    });
  });

  describe('Retry and Skip', () => {
    const paused = (step: 'verify' | 'promote-database' | 'preflight') =>
      approvedOperation([
        eventAt(
          { type: 'step-paused', by: `step:${step}`, data: { step, why: 'no', deadline: timeAt(9000), nonce: NONCE } },
          80,
        ),
      ]);
    const choose = (choice: 'retry' | 'skip', step: VoteRequest['step']) => request('U0BO', { choice, step });
    test('accepts Retry and Skip for a paused step', () => {
      expect(judged(paused('verify'), choose('retry', 'verify'))).toBe('accepted: bo');
      expect(judged(paused('verify'), choose('skip', 'verify'))).toBe('accepted: bo');
    });
    test.each([undefined, '', 'another'])('refuses Retry and Skip with the wrong nonce %j', (nonce) => {
      for (const choice of ['retry', 'skip'] as const) {
        expect(judged(paused('verify'), { ...choose(choice, 'verify'), nonce })).toBe('decision-outdated');
      }
    });
    test('refuses Retry with the nonce of an earlier pause', () => {
      const pause = (seconds: number, nonce: string) =>
        eventAt(
          {
            type: 'step-paused',
            by: 'step:verify',
            data: { step: 'verify', why: 'no', deadline: timeAt(9000), nonce },
          },
          seconds,
        );
      const resumed = { step: 'verify', choice: 'retry', by: 'bo' } as const;
      const again = approvedOperation([
        pause(80, NONCE),
        eventAt({ type: 'step-resumed', by: 'bo', data: resumed }, 90),
        pause(99, 'a newer one'),
      ]);
      expect(judged(again, choose('retry', 'verify'))).toBe('decision-outdated');
      expect(judged(again, { ...choose('retry', 'verify'), nonce: 'a newer one' })).toBe('accepted: bo');
    });
    test('refuses a second decision about the same pause', () => {
      const data = { step: 'verify', why: 'no', deadline: timeAt(9000), nonce: NONCE } as const;
      const pause = eventAt({ type: 'step-paused', by: 'step:verify', data }, 80);
      const decided = (seconds: number) =>
        foldEvents(
          [...listRequestEvents(plan, facts), pause],
          [castVote('chen', 'retry', seconds, plan, { step: 'verify' })],
        );
      expect(judged(decided(85), choose('skip', 'verify'))).toBe('already-decided');
      expect(judged(decided(70), choose('skip', 'verify'))).toBe('accepted: bo');
    });
    test('refuses Retry for a step that is not paused', () => {
      expect(judged(paused('verify'), choose('retry', 'scale-out'))).toBe('nothing-to-decide');
      expect(judged(paused('verify'), choose('retry', undefined))).toBe('nothing-to-decide');
    });
    test('the requester cannot retry or skip a critical step alone', () => {
      const own = (choice: 'retry' | 'skip', step: VoteRequest['step']) => request('U0ANA', { choice, step });
      const pausedAt = (step: StepId) =>
        approvedOperation([
          eventAt(
            {
              type: 'step-paused',
              by: `step:${step}`,
              data: { step, why: 'no', deadline: timeAt(9000), nonce: NONCE },
            },
            80,
          ),
        ]);
      const others = ['fence', 'scale-out', 'switch-workers', 'switch-listener', 'switch-traffic', 'verify'] as const;
      for (const step of [...others, 'rescue-snapshot'] as const) {
        expect(judged(pausedAt(step), own('skip', step))).toBe('requester-not-alone');
        expect(judged(pausedAt(step), own('retry', step))).toBe('requester-not-alone');
        expect(judged(pausedAt(step), choose('skip', step))).toBe('accepted: bo');
      }
      expect(judged(pausedAt('restart-tasks'), own('retry', 'restart-tasks'))).toBe('requester-not-alone');
      expect(judged(pausedAt('restart-tasks'), own('skip', 'restart-tasks'))).toBe('accepted: ana');
      expect(judged(pausedAt('verify'), request('U0ANA', { choice: 'abort' }))).toBe('accepted: ana');
    });
    test('the requester can retry a step when one approval is enough', () => {
      const one = buildTestConfig((raw) => Object.assign(raw['approvals'] as object, { promote: { people: 1 } }));
      const judgement = evaluateVote(
        { config: one, rule: one.approvals.promote, operation: paused('verify') },
        request('U0ANA', { choice: 'retry', step: 'verify' }),
        timeAt(100),
      );
      expect(judgement.accepted).toBe(true);
    });
    test.each([{ isWriterBack: true }, { isAfterInterruption: true }] as const)(
      'refuses Skip for a pause that blocks all steps: %j',
      (cause) => {
        const data = { step: 'fence', why: 'no', deadline: timeAt(9000), nonce: NONCE, ...cause } as const;
        const held = approvedOperation([eventAt({ type: 'step-paused', by: 'step:fence', data }, 80)]);
        expect(judged(held, choose('skip', 'fence'))).toBe('skip-not-allowed');
        expect(judged(held, choose('retry', 'fence'))).toBe('accepted: bo');
      },
    );
    test('refuses to skip the database promotion or preflight', () => {
      expect(judged(paused('promote-database'), choose('skip', 'promote-database'))).toBe('skip-not-allowed');
      expect(judged(paused('preflight'), choose('skip', 'preflight'))).toBe('skip-not-allowed');
      expect(judged(paused('promote-database'), choose('retry', 'promote-database'))).toBe('accepted: bo');
    });
  });
});

describe('a Slack account', () => {
  const account = { userId: 'U0BO', teamIds: ['T0MUSTER1'], isDeactivated: false, isBot: false, isGuest: false };
  test('accepts an active human Slack account in the configured workspace', () =>
    expect(checkSlackAccount(CONFIG, account)).toBeUndefined());
  test.each([
    ['of another team', { teamIds: ['T0OTHER'] }, 'wrong-team'],
    ['that was deactivated', { isDeactivated: true }, 'guest-or-bot'],
    ['of a bot', { isBot: true }, 'guest-or-bot'],
    ['of a guest', { isGuest: true }, 'guest-or-bot'],
  ])('refuses a Slack account %s', (_, change, code) => {
    expect(checkSlackAccount(CONFIG, { ...account, ...change })?.code).toBe(code);
  });
  test('two Slack accounts of one person resolve to the same identity', () => {
    expect(findIdentity(CONFIG, 'U0ANA')?.id).toBe('ana');
    expect(findIdentity(CONFIG, 'U0ANA2')?.id).toBe('ana');
    expect(findIdentity(CONFIG, 'constructor')).toBeUndefined();
  });
});

test.each([
  ['listed', 'ana', undefined],
  ['listed', 'dee', undefined],
  ['listed', 'stranger', 'not-listed'],
  ['approver', 'ana', undefined],
  ['approver', 'dee', 'not-an-approver'],
  ['approver', 'stranger', 'not-listed'],
] as const)('checking the role `%s` for %s gives the refusal code %s', (role, who, code) => {
  const person = findIdentity(CONFIG, `U0${who.toUpperCase()}`);
  const answer = checkRole(CONFIG, role, person);
  expect(answer.ok ? undefined : answer.failure.code).toBe(code);
  if (code === undefined) expect(answer.ok && answer.value).toBe(person);
});

test('an operation without its own approval rule uses the rule for promote', () => {
  const selfTest = createSelfTestPlan('us-west-2');
  const rules = getOperationConfig(CONFIG, 'self-test-20261121-0917-7f3a');
  expect(
    getApprovalRule({ ...selfTest, request: { terms: createTerms(rules, 'self-test', 'self-test') } }),
  ).toMatchObject({
    people: 1,
    requesterCounts: false,
    page_minutes: [],
  });
  expect(getApprovalRule({ plan, request: { terms: TERMS } })).toEqual(CONFIG.approvals.promote);
  expect(getApprovalRule({ ...selfTest, request: { terms: createTerms(CONFIG, 'self-test', 'self-test') } })).toEqual(
    CONFIG.approvals.promote,
  );
});

test('the approvers who have not yet voted are listed', () => {
  const operation = asked(castVote('bo', 'approve', 50, plan));
  const round = getCurrentRound(operation);
  expect(round && formatRemainingApprovers({ config: CONFIG, rule: rule(), operation }, round)).toBe('Chen Wei');
});
