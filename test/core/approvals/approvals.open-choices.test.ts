import { expect, test } from 'vitest';
import { createVotingContext } from '../../../core/approvals/quorum.ts';
import { evaluateVote } from '../../../core/approvals/votes.ts';
import { formatRefusal } from '../../../core/base/refusals.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { refuseAlreadyRunning } from '../../../lambdas/flows/operation-lock.ts';
import { noReturnAt } from '../../lambdas/reconciler/operations.ts';
import { approvedOperation, buildTestConfig, eventAt, timeAt } from '../fixture.ts';

const CHOICES = ['abort', 'retry', 'skip'] as const;
const CASES = [false, true].flatMap((isPastNoReturn) =>
  [false, true].flatMap((isDrill) =>
    ([undefined, 'promote-database', 'verify'] as const).map((step) => ({ isPastNoReturn, isDrill, step })),
  ),
);

test.each(CASES)('refusals name only choices that Muster accepts: %j', ({ isPastNoReturn, isDrill, step }) => {
  const pause = { why: 'no', deadline: timeAt(9000), nonce: 'n' };
  const real = approvedOperation([
    ...(isPastNoReturn ? [noReturnAt(70)] : []),
    ...(step ? [eventAt({ type: 'step-paused', by: `step:${step}`, data: { step, ...pause } }, 80)] : []),
  ]);
  const operation: Operation = isDrill
    ? { ...real, plan: { ...real.plan, forced: false, drill: { isLive: true } } }
    : real;
  const vote = (slackUser: string, choice: (typeof CHOICES)[number]) =>
    evaluateVote(
      createVotingContext(buildTestConfig(), operation),
      { slackUser, choice, round: 1, nonce: 'n', step, reason: 'a test' },
      timeAt(100),
    );
  const busy = refuseAlreadyRunning({ config: buildTestConfig() }, operation);
  const votes = ['U0ANA', 'U0BO'].flatMap((user) => CHOICES.map((choice) => vote(user, choice)));
  for (const refusal of [busy, ...votes.flatMap((result) => (result.accepted ? [] : [result.refusal]))]) {
    const named = CHOICES.filter((choice) => new RegExp(`\\b${choice}\\b`, 'i').test(refusal.next));
    expect(
      named.filter((choice) => !vote('U0BO', choice).accepted),
      formatRefusal(refusal),
    ).toEqual([]);
  }
  expect(busy.next.includes('/dr abort')).toBe(!isPastNoReturn);
});
