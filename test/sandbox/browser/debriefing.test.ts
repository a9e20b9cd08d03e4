import { expect, test } from 'vitest';
import type { ApprovalRound } from '../../../core/operation/folds/rounds.ts';
import { describeEnd, measureApprovals_s } from '../../../sandbox/browser/debriefing.ts';

type Outcome = NonNullable<ApprovalRound['decision']>['outcome'];

const at = (second: number): string => new Date(second * 1000).toISOString();
const buildRound = (from_s: number, to_s: number, outcome: Outcome | undefined): ApprovalRound =>
  ({ askedAt: at(from_s), decision: outcome && { outcome, by: [], at: at(to_s) } }) as unknown as ApprovalRound;

test.each<[Outcome | undefined, number]>([
  ['approved', 480],
  ['not-needed', 30],
  ['declined', 30],
  ['expired', 30],
  [undefined, 30],
])('after an approval of 30 s, a question of 450 s with the outcome %s leaves people %d s', (outcome, people_s) => {
  const rounds = [buildRound(0, 30, 'approved'), buildRound(600, 1_050, outcome)];
  expect(measureApprovals_s({ rounds })).toBe(people_s);
});

test.each([
  ['aborted', 'aborted by Bo: no room', 'The promote was <b>aborted</b> by Bo: no room.'],
  ['declined', 'declined by Bo: wait.', 'The promote was <b>declined</b> by Bo: wait.'],
  ['expired', 'the approval was late', 'The promote ended: <b>expired</b>. The approval was late.'],
])('the debriefing says %s once', (outcome, why, sentence) => {
  expect(describeEnd('promote', outcome, why).text).toBe(sentence);
});
