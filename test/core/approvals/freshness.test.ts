import { expect, test } from 'vitest';
import { findStaleApprovalReason } from '../../../core/approvals/freshness.ts';
import { isRequestCountedAsVote } from '../../../core/approvals/quorum.ts';
import { stepDone } from '../../lambdas/steps/fixture.ts';
import {
  approvedOperation,
  buildPlanAndFacts,
  buildTestConfig,
  eventAt,
  foldEvents,
  listRequestEvents,
  START_TIME,
  timeAt,
} from '../fixture.ts';

const at = (seconds: number): number => Date.parse(timeAt(seconds));
const from = buildPlanAndFacts();

test('an approval’s validity counts from the approval or the plan’s observations, whichever is older', () => {
  // The facts are of second 0, the approval of second 60.
  expect(from.facts.observedAt).toBe(START_TIME);
  expect(findStaleApprovalReason(approvedOperation(), 30, at(1_799))).toBeUndefined();
  expect(findStaleApprovalReason(approvedOperation(), 30, at(1_800))).toMatch(/30 minutes/);
  expect(findStaleApprovalReason(approvedOperation(), 40, at(1_800))).toBeUndefined();
});

test('preflight refreshes the observations that limit an approval’s validity', () => {
  const checked = approvedOperation([stepDone('preflight', 100)]);
  expect(findStaleApprovalReason(checked, 30, at(1_859))).toBeUndefined();
  expect(findStaleApprovalReason(checked, 30, at(1_860))).toMatch(/30 minutes/);
});

test('after an approval, the request no longer counts as the requester’s vote in later rounds', () => {
  const { plan, facts } = from;
  const [, , asked] = listRequestEvents(plan, facts);
  if (asked?.event.type !== 'approval-asked') throw new Error('people are asked third');
  const { data } = asked.event;
  const again = (round: number) =>
    eventAt({ type: 'approval-asked', by: 'x', data: { ...data, round } }, round * 1_000);
  const decided = (round: number, decision: 'approved' | 'expired') =>
    eventAt(
      { type: 'approval-decided', by: 'muster', data: { round, decision, by: [], votes: { seq: 0, mac: '' } } },
      round * 1_000 - 100,
    );
  const speaks = (first: 'approved' | 'expired'): readonly boolean[] => {
    const asked = [again(2), decided(2, 'expired'), again(3)];
    const operation = foldEvents([...listRequestEvents(plan, facts), decided(1, first), ...asked]);
    return operation.rounds.map((round) =>
      isRequestCountedAsVote({ rule: buildTestConfig().approvals.promote, operation }, round),
    );
  };
  expect(speaks('approved')).toEqual([true, false, false]);
  expect(speaks('expired')).toEqual([true, true, true]);
});
