import { hasReachedGoal } from '../../operation/goal-state.ts';
import type { Operation } from '../../operation/operation.ts';
import { listUserObservations } from '../../operation/users.ts';
import { getApprovedApp } from '../../plan/terms.ts';
import { lacksConfirmedFence } from '../fence/verdict.ts';
import { isStandbyDetachedBy, wasOldDatabaseWritten } from '../verify/detached-database.ts';

/**
 * Returns whether users have reached the target before the traffic switch, and can return to a stale database until that
 * switch. Waiting for capacity then spares the target no load, and loses writes. False if no user has left the old
 * region, because people can then still keep its database, which has all writes. Pure.
 */
export function canUsersDriftToOldDatabase(move: Operation): boolean {
  const { forced, to } = move.plan;
  const isOldDatabaseStale = hasReachedGoal(move, 'promote-database') && isStandbyDetachedBy(move);
  if (!forced || !isOldDatabaseStale || !lacksConfirmedFence(move)) return false;
  const arrivals = listUserObservations(move).filter(({ routedTo }) => routedTo.includes(to));
  if (wasOldDatabaseWritten(move)) return arrivals.length > 0;
  // A listener that is yet to be switched keeps the load off the target's tasks.
  return getApprovedApp(move)?.listener === undefined && arrivals.some(({ routedTo }) => routedTo.length === 1);
}
