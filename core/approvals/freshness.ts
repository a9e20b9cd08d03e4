import { formatCount } from '../base/units.ts';
import { findPlannedInstance } from '../data/added-instance.ts';
import { getDatabaseDeletion } from '../data/rebuild.ts';
import { findApprovedRound, type Operation } from '../operation/operation.ts';
import { DIALOG_ALLOWANCE_S } from '../plan/planned-loss.ts';

/**
 * Returns the reason why an approval is too old for an irreversible call, or undefined if it is still valid. People
 * approved a certain state, and home may have recovered since. Pure.
 */
export function findStaleApprovalReason(
  operation: Operation,
  valid_minutes: number,
  now_ms: number,
): string | undefined {
  if (findApprovedRound(operation) === undefined) return undefined;
  // Home may recover and take writes while the standby's instance starts. The approved data loss does not cover those
  // writes, so the approval is then stale.
  const { facts, home, plan } = operation;
  const hasHomeAnswered = facts.verdict === 'lost' && (home.answeredAt ?? '') > getFactsObservedAt(operation);
  if (findPlannedInstance(plan, 'before-move') && hasHomeAnswered)
    return `${plan.from} has answered while the standby’s instance started`;
  return findApprovalTooOldReason(operation, valid_minutes, now_ms);
}

/**
 * Returns why the approval is too old, or undefined. Its age counts from the approval or from the last check of its
 * facts, whichever is earlier. Pure.
 */
export function findApprovalTooOldReason(
  operation: Operation,
  valid_minutes: number,
  now_ms: number,
): string | undefined {
  const approvedAt = findApprovedRound(operation)?.decision?.at;
  if (approvedAt === undefined) return undefined;
  const observedAt = getFactsObservedAt(operation);
  const [oldestAt, eventText] =
    observedAt < approvedAt ? [observedAt, 'what was approved was seen'] : [approvedAt, 'it was approved'];
  const age_minutes = Math.floor((now_ms - Date.parse(oldestAt)) / 60_000);
  return age_minutes < valid_minutes
    ? undefined
    : `${eventText} ${formatCount(age_minutes, 'minute')} ago, and an approval lasts ${formatCount(valid_minutes, 'minute')}`;
}

/** Returns when the plan's facts were last checked: at planning, or later by `preflight` or `delete-stale`. */
export function getFactsObservedAt(operation: Operation): string {
  const { facts, plan, steps } = operation;
  // `delete-stale` checks its facts again before each call, so a deletion ages from its last vote.
  const lastVote = findApprovedRound(operation)?.votes.findLast(({ choice }) => choice === 'approve');
  if (getDatabaseDeletion(plan) !== undefined && lastVote !== undefined) return lastVote.at;
  const preflightEndedAt = steps.get('preflight')?.endedAt ?? '';
  return preflightEndedAt > facts.observedAt ? preflightEndedAt : facts.observedAt;
}

/** Returns whether an observation was already minutes old at the request, because its dialog stayed open. */
export const wasOldAtRequest = (
  { request: { requestedAt } }: Pick<Operation, 'request'>,
  observedAt: string,
): boolean => requestedAt !== undefined && Date.parse(requestedAt) - Date.parse(observedAt) > DIALOG_ALLOWANCE_S * 1000;

/** Returns whether Muster has withdrawn a call to move the writer that AWS never accepted. It may still take effect. */
export const hasGivenUpCall = ({ notes }: Pick<Operation, 'notes'>): boolean =>
  notes.some(({ note }) => note.kind === 'call-given-up');
