import type { ApplicationConfig } from '../../base/config/schema.ts';
import { formatDuration, getElapsed_s } from '../../engine/format/text.ts';
import type { LedgerEvent } from '../../engine/ledger.ts';
import type { Placement } from '../../plan/placement.ts';
import { summarizeUsers } from '../../plan/users.ts';
import { listAvailabilityChanges } from '../../steps/report/detected-outage.ts';
import { collectWatchEvidence, evaluateAvailability } from './availability.ts';
import { findFailedChecks } from './failed-checks.ts';
import { type AvailabilityChange, areUsersAffected } from './notifications.ts';

/** An outage that lasts so long is no flap. People who read of the recovery before it have stopped looking. */
const MAX_DAMPED_OUTAGE_S = 180;

/** Returns the changes of the present outage if it has lasted too long for a thread, and only a thread tells of it. */
function listLastingDampedChanges(history: readonly LedgerEvent[], now: string): readonly AvailabilityChange[] {
  const changes = listAvailabilityChanges(history).map(({ data }) => data);
  const recoveryIndex = changes.findLastIndex((change) => !areUsersAffected(change));
  const outageChanges = recoveryIndex < 0 ? [] : changes.slice(recoveryIndex + 1);
  const hasLasted = getElapsed_s(outageChanges[0]?.since ?? now, now) >= MAX_DAMPED_OUTAGE_S;
  return hasLasted && outageChanges.every(({ isDamped }) => isDamped) ? outageChanges : [];
}

/** Marks a change that continues a damped outage which has lasted. Pure. */
export const markIfLasting = (
  change: AvailabilityChange,
  history: readonly LedgerEvent[],
  now: string,
): AvailabilityChange =>
  areUsersAffected(change) && listLastingDampedChanges(history, now).length > 0
    ? { ...change, isLasting: true }
    : change;

/** Returns a damped outage that has lasted, with the evidence of `placement`, if users still fail in that. Pure. */
export function findLastingOutage(
  history: readonly LedgerEvent[],
  placement: Placement,
  app: ApplicationConfig,
  intendedRegion: string,
): AvailabilityChange | undefined {
  const lastChange = listLastingDampedChanges(history, placement.at).at(-1);
  const hasUserProbeFailed = findFailedChecks(placement, intendedRegion) !== undefined;
  const isNotServed = evaluateAvailability(placement, app, intendedRegion) === 'not-served';
  if (lastChange === undefined || !(isNotServed || hasUserProbeFailed)) return undefined;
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
