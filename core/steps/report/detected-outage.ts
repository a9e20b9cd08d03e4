import type { LedgerEvent } from '../../events/events.ts';

/** How many watch events to read. This covers more than 15 minutes, even if home is flapping. */
export const WATCH_HISTORY_EVENT_COUNT = 30;

/** An outage that the watch detected: the time of its first failed check, and when people were alerted. */
export interface DetectedOutage {
  readonly since: string;
  readonly notifiedAt: string;
}

/** Returns the outage in progress at `at`, from the ledger stream watch#. Undefined if no one was alerted to one. */
export function findDetectedOutage(history: readonly LedgerEvent[], at: string): DetectedOutage | undefined {
  const changes = listAvailabilityChanges(history).filter(({ data }) => data.since <= at);
  const lastServedIndex = changes.findLastIndex(({ data }) => data.service !== 'not-served');
  const outageEvent = changes[lastServedIndex + 1];
  return outageEvent === undefined ? undefined : { since: outageEvent.data.since, notifiedAt: outageEvent.at };
}

export const listAvailabilityChanges = (history: readonly LedgerEvent[]) =>
  history.flatMap((event) => (event.type === 'service-changed' ? [event] : []));
