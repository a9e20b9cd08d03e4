import { secondsSince } from '../operation/waiting.ts';
import type { Placement } from '../plan/placement/placement.ts';
import type { RecordedPlacement } from './placement-history.ts';

/** A health check that flaps makes one visit, so that people hear of its jobs once. */
const MAX_VISIT_GAP_S = 3_600;

/** Returns what the watch's next record says of the last visit. Pure. */
export function trackStandbyVisit(
  previous: RecordedPlacement | undefined,
  { at, dns }: Placement,
  standby: string,
): RecordedPlacement['standbyVisit'] {
  const last = previous?.standbyVisit;
  if (!dns.known || !dns.value.includes(standby)) return last;

  const isSameVisit = last !== undefined && secondsSince(last.lastSeenAt, Date.parse(at)) <= MAX_VISIT_GAP_S;
  return { since: isSameVisit ? last.since : at, lastSeenAt: at };
}
