import { formatCount } from '../base/units.ts';
import { findPlannedInstance } from '../data/added-instance.ts';
import { findApprovedRound, type Operation } from './operation.ts';

/**
 * Returns the reason why an approval is too old for an irreversible call, or undefined if it is still valid. People
 * approved a certain state, and home may have recovered since. The older of two times counts: the approval, and the
 * last check of the facts behind it. That check is the one that people saw, or `preflight`'s later one. Pure.
 */
export function findApprovalStaleness(operation: Operation, valid_minutes: number, now_ms: number): string | undefined {
  const approvedAt = findApprovedRound(operation)?.decision?.at;
  if (approvedAt === undefined) return undefined;
  const preflightEndedAt = operation.steps.get('preflight')?.endedAt ?? '';
  const observedAt = preflightEndedAt > operation.facts.observedAt ? preflightEndedAt : operation.facts.observedAt;
  // The wait for an instance gives a lost home minutes to take writes again, which the approved loss does not cover.
  const { facts, home, plan } = operation;
  if (findPlannedInstance(plan, 'before-move') && facts.verdict === 'lost' && (home.answeredAt ?? '') > observedAt)
    return `${plan.from} has answered while the standby’s instance started`;
  const [oldestAt, eventText] =
    observedAt < approvedAt ? [observedAt, 'what was approved was seen'] : [approvedAt, 'it was approved'];
  const age_minutes = Math.floor((now_ms - Date.parse(oldestAt)) / 60_000);
  return age_minutes < valid_minutes
    ? undefined
    : `${eventText} ${formatCount(age_minutes, 'minute')} ago, and an approval lasts ${formatCount(valid_minutes, 'minute')}`;
}
