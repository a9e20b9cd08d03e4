import { getDatabaseDeletion } from '../data/rebuild.ts';
import { getCurrentRound, type Operation } from './operation.ts';

/** People are asked about one operation at most so often, beside the renewals. */
export const MAX_ROUNDS = 3;

export const countNonRenewalRounds = (operation: Operation): number =>
  operation.rounds.filter(({ isRenewal }) => !isRenewal).length;

/**
 * Returns what a decline of the open round does. `ends`: nothing goes on without an approval, so the operation ends.
 * After preflight, the operation runs on its earlier approval. `pauses`: the step with an approval that is too old
 * waits for people. `waits`: the step waits for the stuck move, without the fallback. Pure.
 */
export function getDeclineEffect(operation: Operation): 'ends' | 'pauses' | 'waits' {
  const round = getCurrentRound(operation);
  // People approve a deletion before it starts, and may be asked again in its middle.
  const isDeleting =
    round !== undefined &&
    getDatabaseDeletion(round.plan) !== undefined &&
    getDatabaseDeletion(operation.plan) !== undefined;
  if (operation.steps.get('preflight')?.status !== 'done' && !isDeleting) return 'ends';
  return round?.isRenewal === true ? 'pauses' : 'waits';
}

/**
 * Returns the operation with the plan, the hash and the facts of the open round, or of the plan in force if none is
 * open. Every question shows this, so that people vote on the hash that they see.
 */
export function withPendingPlan(operation: Operation): Operation {
  const round = getCurrentRound(operation);
  if (round === undefined || round.decision !== undefined || operation.ended !== undefined) return operation;
  return { ...operation, plan: round.plan, planHash: round.planHash, facts: round.facts };
}
