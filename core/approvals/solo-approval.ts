import type { ApprovalConfig } from '../base/config/schema.ts';
import { KIND_TRAITS } from '../base/kinds.ts';
import type { ApprovalRound, Vote } from '../operation/folds/rounds.ts';
import type { Operation } from '../operation/operation.ts';
import { buildTargetRegionConfirmation, getTypedConfirmation, type TypedConfirmation } from '../plan/approval.ts';
import { getRunModeRules } from '../plan/live-drill.ts';
import { addSeconds } from '../plan/loss.ts';
import type { Plan } from '../plan/plan.ts';

/**
 * Returns the time from which one approver may decide a round alone, or undefined if that is never allowed. It is
 * possible only for a real promote, and only if muster.yaml allows it. The wait begins with the first unanswered
 * request. Pure. It depends on the ledger alone, so a later count of the votes has the same result.
 */
export function getSoloApprovalAllowedAt(
  rule: ApprovalConfig,
  { rounds }: Pick<Operation, 'rounds'>,
  round: ApprovalRound,
): string | undefined {
  const { alone_after_minutes: delay_minutes } = rule;
  const isAllowed = KIND_TRAITS[round.plan.kind].mayApproveAlone && !getRunModeRules(round.plan).isPractice;
  if (delay_minutes === undefined || !isAllowed) return undefined;
  return addSeconds(listUnansweredRounds(rounds, round)[0]?.askedAt ?? round.askedAt, 60 * delay_minutes);
}

/** Returns the consecutive unanswered rounds that end with `round`. A declined or approved round breaks the sequence. */
export function listUnansweredRounds(
  rounds: readonly ApprovalRound[],
  round: ApprovalRound | undefined,
): readonly ApprovalRound[] {
  const roundsSoFar = rounds.filter((other) => other.round <= (round?.round ?? 0));
  const lastAnsweredIndex = roundsSoFar
    .slice(0, -1)
    .findLastIndex(({ decision }) => decision !== undefined && decision.outcome !== 'expired');
  return roundsSoFar.slice(lastAnsweredIndex + 1);
}

/** Returns whether Muster has tried to page for the unanswered requests, and SNS has accepted no page. Pure. */
export function haveAllPagesFailed(operations: readonly Pick<Operation, 'rounds'>[]): boolean {
  const unansweredRounds = operations.flatMap(({ rounds }) => listUnansweredRounds(rounds, rounds.at(-1)));
  return (
    unansweredRounds.some(({ pageFailedAt }) => pageFailedAt !== undefined) &&
    unansweredRounds.every(({ sentPageStages = [] }) => sentPageStages.length === 0)
  );
}

/**
 * Returns what the approver types to confirm. An approver who decides alone always types the region, because no second
 * person checks the plan.
 */
export const getRequiredConfirmation = (choice: string, plan: Plan): TypedConfirmation | undefined =>
  getTypedConfirmation(plan) ?? (choice === 'approve-alone' ? buildTargetRegionConfirmation(plan) : undefined);

/** Returns the vote by which one person decided a round alone, or undefined if there is none. */
export function findSoloVote(round: ApprovalRound | undefined): Vote | undefined {
  const { outcome, by = [] } = round?.decision ?? {};
  if (outcome !== 'approved' || by.length !== 1) return undefined;
  return round?.votes.find(({ choice, identity }) => choice === 'approve-alone' && identity === by[0]);
}
