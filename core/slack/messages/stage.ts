import { KIND_TRAITS } from '../../base/kinds.ts';
import { getDatabaseDeletion, getRebuild } from '../../data/rebuild.ts';
import type { Operation } from '../../engine/operation.ts';

/** Which of a failback's approvals is asked for. */
export interface ApprovalStage {
  /** `Approval 1 of 2: prepares us-east-1.`, and what users notice. */
  readonly line: string;
  /** The same in one line of a phone. */
  readonly shortLine: string;
  /** Users are moved after this one. */
  readonly isLast: boolean;
}

/** Returns undefined for an operation that asks once, and for a question after the last planned one. */
export function getApprovalStage({ plan, rounds, steps, request }: Operation): ApprovalStage | undefined {
  if (!KIND_TRAITS[plan.kind].needsSecondRound) return undefined;
  // The deletion of a stale database has an approval of its own, between the other two.
  const plans = [plan, request.choices[0]?.plan ?? plan, ...rounds.map((round) => round.plan)];
  const approvalCount = plans.some((candidate) => getRebuild(candidate)?.stale != null) ? 3 : 2;
  const preflightStartedAt = steps.get('preflight')?.startedAt;
  if (preflightStartedAt === undefined) {
    const shortLine = `*Approval ${getDatabaseDeletion(plan) === undefined ? 1 : 2} of ${approvalCount}.* Users notice nothing yet.`;
    const line =
      getDatabaseDeletion(plan) === undefined
        ? `*Approval 1 of ${approvalCount}: prepares ${plan.to}.* Users notice nothing.`
        : shortLine;
    return { line, shortLine, isLast: false };
  }
  // A question that is repeated with another plan says what has changed instead.
  const [firstRoundSincePreflight, ...laterRounds] = rounds.filter(({ askedAt }) => askedAt >= preflightStartedAt);
  if (firstRoundSincePreflight === undefined || laterRounds.length > 0) return undefined;
  const shortLine = `*Approval ${approvalCount} of ${approvalCount}: moves users.*`;
  return { line: `${shortLine} ${plan.to} is ready.`, shortLine, isLast: true };
}
