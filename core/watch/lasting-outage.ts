import type { ApplicationConfig } from '../base/config/schema.ts';
import type { LedgerEvent } from '../events/events.ts';
import type { Placement } from '../plan/placement/placement.ts';
import { summarizeUsers } from '../plan/placement/users.ts';
import { listAvailabilityChanges } from '../steps/report/detected-outage.ts';
import { formatDuration, getElapsed_s } from '../wording/text.ts';
import { collectWatchEvidence, evaluateAvailability } from './availability.ts';
import { findFailedChecks } from './failed-checks.ts';
import { type AvailabilityChange, areUsersAffected } from './notifications.ts';

/**
 * After this long, a damped outage no longer counts as flapping and gets a new alert. People who saw the earlier
 * recovery have stopped following the thread.
 */
const MAX_DAMPED_OUTAGE_S = 180;

/**
 * Returns the changes of the current outage if it has lasted `MAX_DAMPED_OUTAGE_S` and was reported only in a thread.
 * Otherwise returns [].
 */
function listLastingDampedChanges(history: readonly LedgerEvent[], now: string): readonly AvailabilityChange[] {
  const changes = listAvailabilityChanges(history).map(({ data }) => data);
  const recoveryIndex = changes.findLastIndex((change) => !areUsersAffected(change));
  const outageChanges = recoveryIndex < 0 ? [] : changes.slice(recoveryIndex + 1);
  const hasLasted = getElapsed_s(outageChanges[0]?.since ?? now, now) >= MAX_DAMPED_OUTAGE_S;
  return hasLasted && outageChanges.every(({ isDamped }) => isDamped) ? outageChanges : [];
}

/**
 * Sets `isLasting` on a change that continues a damped outage past `MAX_DAMPED_OUTAGE_S`, so that it gets a new alert.
 * Pure.
 */
export const markIfLasting = (
  change: AvailabilityChange,
  history: readonly LedgerEvent[],
  now: string,
): AvailabilityChange =>
  areUsersAffected(change) && listLastingDampedChanges(history, now).length > 0
    ? { ...change, isLasting: true }
    : change;

/**
 * Returns a change that escalates a damped outage after `MAX_DAMPED_OUTAGE_S`, if `placement` shows that users still
 * fail. Pure.
 */
export function findLastingOutage(
  history: readonly LedgerEvent[],
  placement: Placement,
  app: ApplicationConfig,
  intendedRegion: string,
): AvailabilityChange | undefined {
  const lastChange = listLastingDampedChanges(history, placement.at).at(-1);
  return lastChange && renewOutage(lastChange, placement, app, intendedRegion);
}

/** Returns the outage with fresh evidence for a new alert, if `placement` shows that users still fail. Pure. */
export function renewOutage(
  lastChange: AvailabilityChange,
  placement: Placement,
  app: ApplicationConfig,
  intendedRegion: string,
): AvailabilityChange | undefined {
  const hasUserProbeFailed = findFailedChecks(placement, intendedRegion) !== undefined;
  const isNotServed = evaluateAvailability(placement, app, intendedRegion) === 'not-served';
  if (!(isNotServed || hasUserProbeFailed)) return undefined;
  const { service, was, since } = lastChange;
  const users = summarizeUsers(placement);
  return {
    service,
    was,
    since,
    ...((service === 'at-risk' || users.canWrite !== 'none') && { isPartial: true }),
    users,
    ...collectWatchEvidence(placement, app, intendedRegion),
    looked: `Still failing after ${formatDuration(getElapsed_s(since, placement.at))}`,
    isLasting: true,
  };
}
