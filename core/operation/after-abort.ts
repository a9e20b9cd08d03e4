import { classifyUsers, type UserState } from '../plan/placement/user-state.ts';
import { isHomeLost } from './folds/lost-region.ts';
import type { Operation } from './operation.ts';
import { listUserObservations } from './users.ts';

const hasHealthCheckPassed = (state: UserState | undefined): boolean => state === 'served' || state === 'suspect';

/** Returns whether a test still failed when the health check last passed. Muster then gives no advice to stay. */
export const doesTestStillFail = (move: Operation): boolean =>
  listUserObservations(move).map(classifyUsers).findLast(hasHealthCheckPassed) === 'suspect';

/**
 * Returns what users can expect if the move is aborted. Muster's own fence may be all that keeps them down, so the old
 * region may serve them if it passes its health check, showed no fault before the move, or was lost and is back. Pure.
 */
export function predictStateAfterAbort(move: Operation): Exclude<UserState, 'unknown'> {
  if (isHomeLost(move)) return 'down';

  const states = listUserObservations(move).map(classifyUsers);
  const { verdict } = (move.rounds[0] ?? move).facts;
  const mayServe =
    (verdict === 'healthy' && states[0] !== 'down') ||
    // A new round plans for a home that has come back, and that Muster's own fence impairs.
    [verdict, move.facts.verdict].includes('lost') ||
    [states[0], states.at(-1)].some(hasHealthCheckPassed);
  if (!mayServe) return 'down';

  return doesTestStillFail(move) ? 'suspect' : 'served';
}
