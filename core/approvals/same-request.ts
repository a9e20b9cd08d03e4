import { KIND_TRAITS, type OperationKind } from '../base/kinds.ts';
import { needsGroupApproval } from '../operation/groups/groups.ts';
import type { Operation } from '../operation/operation.ts';
import { getRunMode } from '../plan/live-drill.ts';
import { withPendingPlan } from './rounds.ts';

/**
 * Returns whether the operation matches a new request's kind, whatever its method. A live drill never matches a real
 * move.
 */
export function isSameRequest(operation: Operation, kind: OperationKind, isLiveDrill: boolean): boolean {
  const { plan } = withPendingPlan(operation);
  return plan.kind === kind && (getRunMode(plan) === 'live drill') === isLiveDrill;
}

/** Returns whether the draft is redundant, because another operation is doing the same work or has done it since. */
export function isOvertakenBy(draft: Operation, other: Operation): boolean {
  const { application, id, plan, request } = draft;
  if (other.id === id || other.application !== application || request.requestedAt !== undefined) return false;
  if (!isSameRequest(other, plan.kind, getRunMode(plan) === 'live drill')) return false;
  if (other.ended === undefined) return true;
  const isRepeatable = KIND_TRAITS[plan.kind].changeOutcome !== 'kept';
  return !isRepeatable && other.ended.outcome === 'succeeded' && other.ended.at > request.draftedAt;
}

/** Returns whether the state machine has yet to ask people. That takes a few seconds after the request. */
export const isAboutToAsk = ({ abort, ended, plan, rounds }: Operation): boolean =>
  KIND_TRAITS[plan.kind].needsApproval && rounds.length === 0 && ended === undefined && abort === undefined;

/** Returns the id to approve: the group's id if one confirmation covers all members, and otherwise the operation's id. */
export const getApprovalTarget = (operation: Operation): string =>
  (needsGroupApproval(operation) ? operation.request.group?.id : undefined) ?? operation.id;
