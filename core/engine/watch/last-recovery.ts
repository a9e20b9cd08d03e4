import { isOutage } from '../../plan/placement/users.ts';
import type { LedgerEvent } from '../ledger/ledger.ts';
import type { Operation } from '../operation.ts';

/** Returns when the users' last outage ended, by itself or by a move. `operations` has the newest first. Pure. */
export const findLastRecovery = (events: readonly LedgerEvent[], [newest]: readonly Operation[]): string | undefined =>
  [findWatchedRecovery(events), newest && findRecoveryDuringMove(newest)]
    .filter((at) => at !== undefined)
    .sort()
    .at(-1);

/** Uses the time of the record, because the `since` of a recovery can lie before outages that a running move has hidden. */
function findWatchedRecovery(events: readonly LedgerEvent[]): string | undefined {
  const changes = events.filter((event) => event.type === 'service-changed');
  return changes.findLast(({ data: { isAfterMove, isPartial, service, was } }, index) => {
    const wereUsersAffected = was === 'not-served' || changes[index - 1]?.data.isPartial;
    return wereUsersAffected && (isAfterMove || (service !== 'not-served' && !isPartial));
  })?.at;
}

/** The watch reports nothing while a move runs. Past its point of no return, the move itself interrupts users. */
function findRecoveryDuringMove({ noReturn, users }: Operation): string | undefined {
  const outageIndex = users.findLastIndex((seen, index) => isOutage(seen) && !isOutage(users[index + 1] ?? seen));
  return noReturn === undefined && outageIndex >= 0 ? users[outageIndex + 1]?.at : undefined;
}
