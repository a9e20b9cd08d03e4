import { describe, expect, test } from 'vitest';
import { evaluateQuorum, evaluateVote, getApprovalRule } from '../../../core/engine/approvals.ts';
import type { NewEvent } from '../../../core/engine/ledger.ts';
import { getCurrentRound, type Operation } from '../../../core/engine/operation.ts';
import { hashPlan } from '../../../core/plan/plan.ts';
import { renderRootMessage } from '../../../core/slack/messages/root.ts';
import { listPendingApprovers } from '../../../core/slack/messages/state.ts';
import { config, digest, fold, later, NONCE, opening, planned, TERMS, timed } from '../fixture.ts';

const base = config();
const lost = planned('lost');
const rule = getApprovalRule({ ...lost, request: { terms: TERMS } });

function extend(who: string, seconds: number, change: { accepted?: boolean } = {}) {
  const data: Extract<NewEvent, { type: 'vote' }>['data'] = {
    round: 1,
    planHash: hashPlan(lost.plan, digest),
    identity: who,
    slackUser: `U0${who.toUpperCase()}`,
    choice: 'extend',
    accepted: true,
    click: `${who}-${seconds}`,
    ...change,
  };
  return timed({ type: 'vote', by: who, data }, seconds);
}
const asked = (votes: Parameters<typeof fold>[1] = [], notCounted?: string): Operation => {
  const events = opening(lost.plan, lost.facts).map((one) =>
    one.event.type === 'operation-requested' && notCounted !== undefined
      ? timed({ ...one.event, data: { ...one.event.data, notCounted } }, 5)
      : one,
  );
  return fold(events, votes);
};
const deadline = (operation: Operation): string | undefined => getCurrentRound(operation)?.deadline;
const request = (slackUser: string, choice: 'extend' | 'approve') => ({
  slackUser,
  choice,
  round: 1,
  nonce: NONCE,
  step: undefined,
  reason: undefined,
});

describe('an extension of a request', () => {
  test('moves the deadline by fifteen minutes, twice, and never a third time', () => {
    expect(deadline(asked())).toBe(later(900));
    expect(deadline(asked([extend('bo', 100)]))).toBe(later(1_800));
    expect(deadline(asked([extend('bo', 100), extend('chen', 200)]))).toBe(later(2_700));
    expect(deadline(asked([extend('bo', 100), extend('chen', 200), extend('ana', 300)]))).toBe(later(2_700));
    expect(deadline(asked([extend('dee', 100, { accepted: false })]))).toBe(later(900));
  });

  test('keeps the request open, and does not count as an approval', () => {
    const operation = asked([extend('bo', 100)]);
    const round = getCurrentRound(operation);
    if (round === undefined) throw new Error('people are asked');
    expect(evaluateQuorum({ config: base, rule, operation }, round, later(1_500))).toMatchObject({
      state: 'pending',
      approverIds: ['ana'],
    });
    expect(evaluateQuorum({ config: base, rule, operation }, round, later(1_801)).state).toBe('expired');
  });

  test('can come from any approver, also the requester, and from no other person', () => {
    expect(
      evaluateVote({ config: base, rule, operation: asked() }, request('U0ANA', 'extend'), later(60)).accepted,
    ).toBe(true);
    expect(
      evaluateVote({ config: base, rule, operation: asked() }, request('U0DEE', 'extend'), later(60)),
    ).toMatchObject({
      refusal: { code: 'not-an-approver' },
    });
  });

  test('is refused after two extensions, or after the deadline', () => {
    const twice = asked([extend('bo', 100), extend('bo', 200)]);
    expect(
      evaluateVote({ config: base, rule, operation: twice }, request('U0CHEN', 'extend'), later(300)),
    ).toMatchObject({
      refusal: { code: 'extended-enough', next: expect.stringContaining('`/dr promote shop` asks again') },
    });
    expect(
      evaluateVote({ config: base, rule, operation: asked() }, request('U0CHEN', 'extend'), later(901)),
    ).toMatchObject({
      refusal: { code: 'request-expired' },
    });
  });

  test('has its button while people are asked, until two were given', () => {
    const shown = (operation: Operation): string =>
      JSON.stringify(renderRootMessage(operation, base, later(300)).blocks);
    expect(shown(asked())).toContain('Extend 15 minutes');
    expect(shown(asked([extend('bo', 100)]))).toContain('|23:44 UTC>');
    expect(shown(asked([extend('bo', 100), extend('bo', 200)]))).not.toContain('Extend 15 minutes');
  });
});

describe('a requester outside the Slack group that narrows the approvers', () => {
  const outside = asked([], 'not in the group');

  test('can make a request, which does not count as an approval', () => {
    const round = getCurrentRound(outside);
    if (round === undefined) throw new Error('people are asked');
    expect(evaluateQuorum({ config: base, rule, operation: outside }, round, later(60))).toMatchObject({
      approverIds: [],
      missingCount: 2,
    });
    expect(listPendingApprovers(outside, base, round).map((person) => person.id)).toEqual(['ana', 'bo', 'chen']);
  });

  test('may approve once Slack lists them in the group', () => {
    expect(
      evaluateVote({ config: base, rule, operation: outside }, request('U0ANA', 'approve'), later(60)).accepted,
    ).toBe(true);
    expect(
      evaluateVote({ config: base, rule, operation: asked() }, request('U0ANA', 'approve'), later(60)).accepted,
    ).toBe(false);
  });
});
