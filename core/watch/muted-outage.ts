import type { ApplicationConfig, Config } from '../base/config/schema.ts';
import type { LedgerEvent, PersonLock } from '../events/events.ts';
import type { Mute } from '../evidence/mute.ts';
import { hasRegionAnswered, isRegionLost, type Placement } from '../plan/placement/placement.ts';
import { summarizeUsers } from '../plan/placement/users.ts';
import { formatShortLock } from '../slack/messages/locks.ts';
import { formatMuteLine, MUTE_LIMIT_TEXT } from '../slack/messages/mute.ts';
import { listAvailabilityChanges } from '../steps/report/detected-outage.ts';
import { renewOutage } from './lasting-outage.ts';
import { type AvailabilityChange, areUsersAffected, type WatchUpdate } from './notifications.ts';

/** What people have announced about an application, and whether a lost region overrules their mute. */
export interface Maintenance {
  readonly mute?: Mute | undefined;
  readonly lock?: PersonLock | undefined;
  readonly hasLostRegion: boolean;
  /** The region that a page names as the outage's cause. `hasLostRegion` may be true without one. */
  readonly lostServingRegion?: string | undefined;
}

const listServingRegions = (placement: Placement, intendedRegion: string): readonly string[] => [
  intendedRegion,
  ...summarizeUsers(placement).routedTo,
];

/** Returns a region that should serve users, and was seen to be lost. An idle standby's silence causes no outage. */
export const findLostServingRegion = (placement: Placement, intendedRegion: string): string | undefined =>
  listServingRegions(placement, intendedRegion).find((region) => isRegionLost(placement, region));

/** Returns whether a region that the application needs may be lost. A home that it has left does not count. */
export const mayNeededRegionBeLost = (placement: Placement, app: ApplicationConfig, intendedRegion: string): boolean =>
  isRegionLost(placement, app.standby) ||
  listServingRegions(placement, intendedRegion).some((region) => !hasRegionAnswered(placement, region));

export const findCoveringMute = ({ mute, hasLostRegion }: Maintenance): Mute | undefined =>
  hasLostRegion ? undefined : mute;

/** Adds the mute and the lock to a change. An outage that has lost its mute gets a new alert, and with that a page. */
export function withMaintenance(
  change: AvailabilityChange,
  history: readonly LedgerEvent[],
  maintenance: Maintenance,
): AvailabilityChange {
  if (change.service === 'served') return change;
  const { lock } = maintenance;
  const mute = findCoveringMute(maintenance);
  const marked = { ...change, ...(lock && { lock }), ...(mute && { mute }) };
  if (mute !== undefined || !areUsersAffected(change)) return marked;
  const wasMuted = listAvailabilityChanges(history).at(-1)?.data.mute !== undefined;
  if (maintenance.mute === undefined) return wasMuted ? { ...marked, unmutedBy: 'end', isLasting: true } : marked;
  return { ...marked, unmutedBy: 'lost-region', ...(wasMuted && { isLasting: true }) };
}

/** Returns a change that repeats the open alert, if its mute has begun, ended or been replaced since. Pure. */
export function findMuteChange(
  history: readonly LedgerEvent[],
  maintenance: Maintenance,
  { app, intendedRegion, placement }: { app: ApplicationConfig; intendedRegion: string; placement: Placement },
): AvailabilityChange | undefined {
  const last = listAvailabilityChanges(history).at(-1);
  const mute = findCoveringMute(maintenance);
  if (last === undefined || last.data.service === 'served' || last.data.mute?.at === mute?.at) return undefined;
  if (mute === undefined && areUsersAffected(last.data)) return renewOutage(last.data, placement, app, intendedRegion);
  const { mute: _mute, lock: _lock, needsPage: _page, isLasting: _lasting, unmutedBy, ...unchanged } = last.data;
  // A region that comes and goes must not cause a new alert each time.
  if (unmutedBy === 'lost-region' && mute !== undefined && mute.at < last.at) return undefined;
  return { ...unchanged, isMuteEdit: true };
}

export function listMaintenanceLines(config: Config, { lock, mute, unmutedBy }: WatchUpdate): readonly string[] {
  return [
    ...(mute ? [formatMuteLine(config, mute)] : []),
    ...(unmutedBy ? [formatUnmuted(unmutedBy)] : []),
    ...(lock ? [formatShortLock(config, lock)] : []),
  ];
}

export const formatUnmuted = (cause: NonNullable<WatchUpdate['unmutedBy']>): string =>
  cause === 'end' ? 'The mute no longer applies.' : MUTE_LIMIT_TEXT;
