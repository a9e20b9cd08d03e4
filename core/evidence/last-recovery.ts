import type { LedgerEvent } from '../events/events.ts';
import type { Operation } from '../operation/operation.ts';
import { hasPassedChecks, isOutage } from '../plan/placement/users.ts';

/** Returns when the users' last outage ended, by itself or by a move. `operations` has the newest first. Pure. */
export const findLastRecovery = (events: readonly LedgerEvent[], [newest]: readonly Operation[]): string | undefined =>
  [findWatchedRecovery(events), newest && findRecoveryDuringMove(newest)]
    .filter((at) => at !== undefined)
    .sort()
    .at(-1);

/** Returns when the watch last recorded a recovery. Its `since` can lie before outages that a running move has hidden. */
function findWatchedRecovery(events: readonly LedgerEvent[]): string | undefined {
  const changes = events.filter((event) => event.type === 'service-changed');
  return changes.findLast(({ data: { isPartial, service, was } }, index) => {
    const wereUsersAffected = was === 'not-served' || changes[index - 1]?.data.isPartial;
    return wereUsersAffected && service !== 'not-served' && !isPartial;
  })?.at;
}

/**
 * Returns when a waiting move last saw a recovery, which the watch does not report then. Past the point of no return,
 * the move itself interrupts users.
 */
function findRecoveryDuringMove({ noReturn, users }: Operation): string | undefined {
  if (noReturn !== undefined) return undefined;
  const conclusive = users.filter((seen) => isOutage(seen) || hasPassedChecks(seen));
  return conclusive.findLast((seen, index) => !isOutage(seen) && isOutage(conclusive[index - 1] ?? seen))?.at;
}
