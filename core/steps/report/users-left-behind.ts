import { getMoveRules } from '../../data/kinds.ts';
import type { Operation } from '../../operation/operation.ts';
import { getCurrentUserObservation } from '../../operation/users.ts';
import { isWriterBackInOldRegion } from '../../operation/writer-reversal.ts';
import { getMilestones, hasPassed } from '../diagnosis/milestones.ts';
import { getEarlyTrafficState } from '../early-traffic/early.ts';

/** Returns whether people skipped the move of the users, and nothing shows that all of them have moved anyway. */
export function areUsersLeftBehind(operation: Operation): boolean {
  const { abort, plan, steps } = operation;
  if (steps.get('switch-traffic')?.outcome !== 'skipped' || hasPassed(getMilestones(operation).verified_ms))
    return false;
  if (abort !== undefined || isWriterBackInOldRegion(operation)) return false;
  const { routedTo = [] } = getCurrentUserObservation(operation) ?? {};
  return routedTo.length === 0 ? getEarlyTrafficState(operation) !== 'away' : routedTo.join() !== plan.to;
}

/** Returns the failure reason for an operation that left users in the old region. */
export function formatUsersLeftBehind(operation: Operation): string {
  const { application, plan, steps } = operation;
  const wasChangeRequested =
    (steps.get('switch-traffic')?.acts.length ?? 0) > 0 || getEarlyTrafficState(operation) === 'away';
  const result = wasChangeRequested ? 'were not all seen to move' : 'were not moved';
  return getMoveRules(plan).decidingStep === 'promote-database'
    ? `the writer of ${application} moved to ${plan.to}, but its users ${result}`
    : `the users of ${application} ${result} to ${plan.to}`;
}
