import { canonicalJson } from '../base/canonical.ts';
import type { Observed } from '../base/observed.ts';
import { getUserAccess, isRegionLost, type Placement } from '../plan/placement.ts';
import type { LedgerEvent } from './ledger.ts';

/** A placement with what the earlier ones add to it, so that a reader needs only the newest event. */
export interface RecordedPlacement {
  readonly placement: Placement;
  /** The outage that lasts at this placement: since when not all users can write. */
  readonly outage?: {
    readonly since: string;
    /** Muster had not observed users writing before, so it may have begun much earlier. */
    readonly isUnobservedBefore?: true;
  };
  /** For each lost region, since when it was silent in every observation. */
  readonly lostSince: Readonly<Record<string, string>>;
  /** The regions to which a resolver led when they last served. Left out unless the application is armed. */
  readonly routedWhileUp?: readonly string[];
}

declare module './ledger.ts' {
  interface EventData {
    /** placement#: written by the watch (`isWorthRecording`). */
    'placement-observed': RecordedPlacement;
  }
}

/** An unchanged placement is recorded so often, which shows that the watch runs. */
const HEARTBEAT_MS = 900_000;
/** The watch runs every minute, and one run may be late or missing. */
const GRACE_MS = 150_000;

export const listPlacements = (events: readonly LedgerEvent[]): readonly RecordedPlacement[] =>
  events.flatMap((event) => (event.type === 'placement-observed' ? [event.data] : []));

/** During an outage every observation is recorded, because a bound of the loss relies on an unbroken row of them. */
const getInterval_ms = ({ outage }: RecordedPlacement): number => (outage === undefined ? HEARTBEAT_MS : 0);

/** Returns whether the record still stands for that instant: the watch would have replaced it by then. */
export const isPlacementCurrent = (recorded: RecordedPlacement, at: string): boolean =>
  Date.parse(at) - Date.parse(recorded.placement.at) <= getInterval_ms(recorded) + GRACE_MS;

/**
 * Returns the record of a new placement, continuing the last one. `lastObservedAt` is the watch's last observation, which may
 * be newer than its last record.
 */
export function continueHistory(
  last: RecordedPlacement | undefined,
  placement: Placement,
  lastObservedAt = '',
): RecordedPlacement {
  const { at } = placement;
  const previous = last !== undefined && isPlacementCurrent(last, at) ? last : undefined;
  const lostRegions = Object.keys(placement.regions).filter((region) => isRegionLost(placement, region));
  const lostSince = Object.fromEntries(lostRegions.map((region) => [region, previous?.lostSince[region] ?? at]));
  const access = getUserAccess(placement);
  // An observation that tells nothing neither begins an outage nor ends one.
  if (!access.known) return { placement, lostSince, ...(previous?.outage && { outage: previous.outage }) };
  if (access.value.canWrite === 'all') return { placement, lostSince };
  const hasNoGap = [last?.placement.at ?? '', lastObservedAt].some(
    (before) => Date.parse(at) - Date.parse(before) <= GRACE_MS,
  );
  const wasObserved = previous !== undefined && hasNoGap && getUserAccess(previous.placement).known;
  const outage = previous?.outage ?? { since: at, ...(wasObserved ? {} : { isUnobservedBefore: true as const }) };
  return { placement, lostSince, outage };
}

/** A resolver that never led to a healthy region says nothing by leading elsewhere now. */
export const listRoutedWhileUp = (
  last: RecordedPlacement | undefined,
  { dns, regions }: Placement,
): readonly string[] =>
  Object.entries(regions).flatMap(([region, { frontDoor }]) => {
    if (dns.known && dns.value.includes(region)) return [region];
    const isPassedBy = dns.known && frontDoor.known && frontDoor.value.result === 'ok';
    return !isPassedBy && last?.routedWhileUp?.includes(region) === true ? [region] : [];
  });

export function isWorthRecording(last: RecordedPlacement | undefined, placement: Placement): boolean {
  if (last === undefined) return true;
  const elapsed_ms = Date.parse(placement.at) - Date.parse(last.placement.at);
  return (
    elapsed_ms > 0 &&
    (elapsed_ms >= getInterval_ms(last) || fingerprintPlacement(last.placement) !== fingerprintPlacement(placement))
  );
}

/** Leaves out what changes all the time: times, texts, and the counts of autoscaling. */
function fingerprintPlacement({ writer, dns, users, regions }: Placement): string {
  const pick = <T>(field: Observed<T> | undefined, select: (value: T) => unknown = (value) => value): unknown =>
    field?.known === true ? select(field.value) : null;
  return canonicalJson([
    pick(writer),
    pick(dns),
    pick(users, ({ result }) => result),
    Object.keys(regions)
      .toSorted()
      .map((region) => {
        const { frontDoor, showsPage, cluster, services = {}, workers = {} } = regions[region] ?? {};
        const byName = <T>(entries: Readonly<Record<string, Observed<T>>>, select?: (value: T) => unknown): unknown =>
          Object.fromEntries(Object.entries(entries).map(([name, observed]) => [name, pick(observed, select)]));
        return [
          pick(frontDoor, ({ result }) => result),
          pick(showsPage),
          pick(cluster, ({ isDown }) => isDown),
          byName(services, ({ desired, running }) => [desired > 0, running > 0]),
          byName(workers),
        ];
      }),
  ]);
}
