import { describe, expect, test } from 'vitest';
import { evaluateGate } from '../../../../core/approvals/gate.ts';
import { createVotingContext, evaluateQuorum } from '../../../../core/approvals/quorum.ts';
import { getSoloApprovalAllowedAt } from '../../../../core/approvals/solo-approval.ts';
import { evaluateVote } from '../../../../core/approvals/votes.ts';
import { formatConfigProblem } from '../../../../core/base/config/problem.ts';
import type { Config } from '../../../../core/base/config/schema.ts';
import { OPERATION_KINDS } from '../../../../core/base/kinds.ts';
import { parseConfig } from '../../../../core/config/parse.ts';
import { getCurrentRound, type Operation } from '../../../../core/operation/operation.ts';
import type { Plan } from '../../../../core/plan/plan.ts';
import { createTerms, getConfiguredApprovalRule } from '../../../../core/plan/terms.ts';
import { renderApprovalModal } from '../../../../core/slack/messages/confirm.ts';
import { renderRootMessage } from '../../../../core/slack/messages/root.ts';
import {
  buildPlanAndFacts,
  buildTestConfig,
  castVote,
  EXAMPLE_YAML,
  eventAt,
  foldEvents,
  listRequestEvents,
  NONCE,
  timeAt,
} from '../../fixture.ts';

const PROMOTE = { people: 2, alone_after_minutes: 20 };
const alone = buildTestConfig((raw) => Object.assign(raw['approvals'] as object, { promote: PROMOTE }));

type Events = Parameters<typeof foldEvents>[0];

/** People are asked at second 6, unanswered at 906, and asked again at 907: until 1,807. */
function askedTwice(
  of: Config = alone,
  decision: 'expired' | 'declined' = 'expired',
  more: Events = [],
  votes: Events = [],
): Operation {
  const terms = createTerms(of, 'promote', 'shop');
  const { plan, facts } = buildPlanAndFacts('lost', { terms });
  const [drafted, requested, asked] = listRequestEvents(plan, facts, 'ana', terms);
  if (drafted === undefined || requested === undefined || asked?.event.type !== 'approval-asked') throw new Error('so');
  const again = { ...asked.event.data, round: 2, deadline: timeAt(1_807) };
  const events = [
    drafted,
    requested,
    asked,
    eventAt(
      { type: 'approval-decided', by: 'muster', data: { round: 1, decision, by: [], votes: { seq: 0, mac: '' } } },
      906,
    ),
    eventAt({ type: 'approval-asked', by: 'step:read-approval', data: again }, 907),
    ...more,
  ];
  return foldEvents(events, votes);
}

const judged = (operation: Operation, seconds: number, slackUser = 'U0ANA', of = alone) => {
  const wanted = { slackUser, choice: 'approve-alone', round: 2, nonce: NONCE, step: undefined, reason: 'no' } as const;
  const judgement = evaluateVote(createVotingContext(of, operation), wanted, timeAt(seconds));
  return judgement.accepted ? 'accepted' : judgement.refusal.code;
};

const NO = 'never-alone';
/** 20 minutes after people were asked for the first time. */
const FROM_S = 6 + 1_200;

describe('solo approval', () => {
  test('one person can approve a promote alone after `alone_after_minutes` without an answer', () => {
    expect(judged(askedTwice(), FROM_S - 1)).toBe('alone-too-early');
    expect(judged(askedTwice(), FROM_S)).toBe('accepted');
    expect(judged(askedTwice(), FROM_S, 'U0DEE')).toBe('not-an-approver');
    expect(judged(askedTwice(), 1_808)).toBe('request-expired');
  });

  test('solo approval is refused while every attempt to page the approvers has failed', () => {
    const paged = (round: number, seconds: number) =>
      eventAt({ type: 'approval-paged', by: 'muster', data: { round, stage: 1, stages: 2, why: '' } }, seconds);
    const failed = (round: number, seconds: number) =>
      eventAt({ type: 'approval-page-failed', by: 'muster', data: { round, stage: 1, error: '' } }, seconds);
    const judgeAfter = (...pages: Events) => judged(askedTwice(alone, 'expired', pages), FROM_S);
    expect(judgeAfter(paged(2, 910), failed(2, 911))).toBe('alone-not-paged');
    expect(judgeAfter(paged(2, 910), failed(2, 911), paged(2, 980))).toBe('accepted');
    expect(judgeAfter(paged(1, 908), paged(2, 910), failed(2, 911))).toBe('accepted');
  });

  test('solo approval is refused unless muster.yaml allowed it at the time of the request', () => {
    expect(judged(askedTwice(buildTestConfig()), FROM_S, 'U0ANA', buildTestConfig())).toBe(NO);
    // A later deployment that allows it changes nothing for a running operation.
    expect(judged(askedTwice(buildTestConfig()), FROM_S)).toBe(NO);
  });

  test('another approver’s answer restarts the wait for solo approval', () => {
    expect(judged(askedTwice(alone, 'declined'), FROM_S)).toBe('alone-too-early');
  });

  test('solo approval is refused in the middle of an operation', () => {
    const done = { step: 'preflight' as const, outcome: 'done' as const, detail: '' };
    const checked = eventAt({ type: 'step-done', by: 'step:preflight', data: done }, 908);
    expect(judged(askedTwice(alone, 'expired', [checked]), FROM_S)).toBe(NO);
  });

  test('solo approval is available only for a real promote', () => {
    const operation = askedTwice();
    const round = getCurrentRound(operation);
    if (round === undefined) throw new Error('people are asked');
    const { plan } = round;
    const from = (change: Partial<Plan>) =>
      getSoloApprovalAllowedAt(PROMOTE as never, operation, { ...round, plan: { ...plan, ...change } });
    expect(OPERATION_KINDS.filter((kind) => from({ kind }) !== undefined)).toEqual(['promote']);
    expect(from({ drill: { isLive: true }, forced: false })).toBeUndefined();
    const rules = OPERATION_KINDS.filter(
      (kind) => getConfiguredApprovalRule(alone, kind).alone_after_minutes !== undefined,
    );
    expect(rules).toEqual(['promote']);
    expect(alone.approvals.delete).not.toHaveProperty('alone_after_minutes');
  });
});

describe('a solo vote', () => {
  const voted = (seconds: number, of = alone, more: Events = []) => {
    const { plan } = getCurrentRound(askedTwice(of)) ?? buildPlanAndFacts();
    const given = castVote('ana', 'approve-alone', seconds, plan, { round: 2, reason: 'no one answers' });
    return askedTwice(of, 'expired', more, [given]);
  };
  const state = (operation: Operation) => {
    const round = getCurrentRound(operation);
    return round && evaluateQuorum(createVotingContext(alone, operation), round, timeAt(1_700));
  };

  test('a solo vote completes the quorum only after the waiting period', () => {
    expect(state(voted(FROM_S))).toMatchObject({ state: 'approved', by: ['ana'] });
    expect(state(voted(FROM_S - 1))).toMatchObject({ state: 'pending' });
    expect(state(voted(FROM_S, buildTestConfig()))).toMatchObject({ state: 'pending' });
  });

  test('a solo approval starts the steps and is announced in the message', () => {
    const decided = { round: 2, decision: 'approved' as const, by: ['ana'], votes: { seq: 0, mac: '' } };
    const paused = { step: 'verify' as const, why: 'no', deadline: timeAt(3_000), nonce: NONCE };
    const approved = voted(FROM_S, alone, [
      eventAt({ type: 'approval-decided', by: 'muster', data: decided }, FROM_S),
      eventAt({ type: 'step-paused', by: 'step:verify', data: paused }, 1_300),
    ]);
    expect(evaluateGate(alone, approved, 'promote-database', timeAt(1_300))).toEqual({ do: 'run' });
    expect(JSON.stringify(renderRootMessage(approved, alone, timeAt(1_301)))).toContain(
      '*Ana Souza approved this ALONE:*',
    );
    const press = { slackUser: 'U0ANA', round: 2, nonce: NONCE, step: 'verify', reason: undefined } as const;
    const of = (choice: 'retry' | 'skip') =>
      evaluateVote(createVotingContext(alone, approved), { ...press, choice }, timeAt(1_302)).accepted;
    expect([of('retry'), of('skip')]).toEqual([true, false]);
  });

  test('the solo approval dialog shows a warning and asks for the region and a reason', () => {
    const text = JSON.stringify(renderApprovalModal(askedTwice(), alone, timeAt(FROM_S), true));
    expect(text).toMatch(/YOU DECIDE ALONE.*To confirm, type us-west-2.*Why\?/);
    expect(JSON.stringify(renderRootMessage(askedTwice(), alone, timeAt(950)))).toContain('approve-alone shop');
    expect(
      JSON.stringify(renderRootMessage(askedTwice(buildTestConfig()), buildTestConfig(), timeAt(950))),
    ).not.toContain('approve-alone');
  });
});

test.each([
  ['needs no key `paging`', 20, /^$/],
  ['is refused if no request is open any more by then', 30, /write less than 30/],
])('solo approval %s', (_, minutes, fix) => {
  const text = EXAMPLE_YAML.replace('promote: { people: 2,', `promote: { people: 2, alone_after_minutes: ${minutes},`);
  const result = parseConfig(text.replace(/^paging:\n(?: .*\n)+/m, ''));
  expect(result.ok ? '' : result.failure.map((one) => formatConfigProblem(one)).join('\n')).toMatch(fix);
});
