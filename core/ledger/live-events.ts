import type { LedgerEvent } from '../events/events.ts';
import { listActiveLocks } from './person-locks.ts';

/** Most follow-ups belong to the last few moves, so older dismissals seldom have an effect. */
const MAX_DISMISSALS_PER_KIND = 10;

/** Returns whether the live events of lock# may leave out an older dismissal of this kind of follow-up. */
export const mayOmitDismissals = (liveEvents: readonly LedgerEvent[], kind: string): boolean =>
  liveEvents.filter(({ type, data }) => type === 'follow-up-dismissed' && data.kind === kind).length >=
  MAX_DISMISSALS_PER_KIND;

/**
 * Returns the sequence numbers of the events of lock# or drill# that still have an effect. The next event stores them,
 * so that the status and the watch can skip the rest. The previous release writes this list too, so no reader
 * may need more events than that release lists.
 */
export const listLiveSeqs = (events: readonly LedgerEvent[]): readonly number[] =>
  [
    ...listActiveLocks(events),
    events.findLast(({ type }) => type === 'mute-set' || type === 'mute-lifted'),
    ...listRecentDismissals(events),
    ...listOpenFindingEvents(events),
    events.findLast(({ type }) => type === 'reminder-snoozed' || type === 'rehearsal-planned'),
    findFirstDrillReminder(events),
  ]
    .flatMap((event) => event?.seq ?? [])
    .toSorted((a, b) => a - b);

function listRecentDismissals(events: readonly LedgerEvent[]): readonly LedgerEvent[] {
  const dismissals = events.filter((event) => event.type === 'follow-up-dismissed');
  const kinds = new Set(dismissals.map(({ data }) => data.kind));
  return [...kinds].flatMap((kind) =>
    dismissals.filter(({ data }) => data.kind === kind).slice(-MAX_DISMISSALS_PER_KIND),
  );
}

/** Returns the opening and the last assignment of each open finding. */
function listOpenFindingEvents(events: readonly LedgerEvent[]): readonly LedgerEvent[] {
  const closedIds = new Set(events.flatMap(({ type, data }) => (type === 'finding-closed' ? data.finding : [])));
  const newestEvents = new Map<string, LedgerEvent>();
  for (const event of events) {
    if ((event.type === 'finding-opened' || event.type === 'finding-assigned') && !closedIds.has(event.data.finding))
      newestEvents.set(`${event.type} ${event.data.finding}`, event);
  }
  return [...newestEvents.values()];
}

/** Returns the reminder from which the due date of the first drill is counted. */
function findFirstDrillReminder(events: readonly LedgerEvent[]): LedgerEvent | undefined {
  const refusedIds = new Set(events.flatMap(({ type, data }) => (type === 'reminder-refused' ? data.reminder : [])));
  return events.find(
    ({ id, type, data }) => type === 'reminder-begun' && data.about.includes('rehearsal:first') && !refusedIds.has(id),
  );
}
