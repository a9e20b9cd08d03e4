import type { ApplicationConfig } from '../base/config/schema.ts';
import type { LedgerEvent } from '../events/events.ts';
import type { RecordedPlacement } from '../evidence/placement-history.ts';
import { summarizeUsers, withWriteWarning } from '../plan/placement/users.ts';
import { listAvailabilityChanges } from '../steps/report/detected-outage.ts';
import { formatDuration, getElapsed_s } from '../wording/text.ts';
import { buildAvailabilityChange, collectWatchEvidence, evaluateAvailability } from './availability.ts';
import { MAX_WATCH_SAMPLES } from './debounce.ts';
import { type AvailabilityChange, hasOnlyWriteWarning } from './notifications.ts';

/** Test writes that have failed for this long wake people. A deployment or a short migration is over by then. */
const MAX_WRITE_FAILURE_S = 180;

/**
 * Returns a change if test writes begin or cease to fail while an alert about another part stays open. The severity
 * stays the same then, so no other rule updates the alert. All samples of a run must agree. Pure.
 */
export function findWriteChange(
  history: readonly LedgerEvent[],
  samples: readonly RecordedPlacement[],
  app: ApplicationConfig,
  intendedRegion: string,
): AvailabilityChange | 'again' | undefined {
  const last = listAvailabilityChanges(history).at(-1)?.data;
  if (last?.service !== 'at-risk' || last.isPartial) return undefined;
  const wereFailing = last.users?.writeWarning !== undefined;
  const hasChanged = ({ placement }: RecordedPlacement): boolean =>
    (placement.writeWarning !== undefined) !== wereFailing &&
    summarizeUsers(placement).canWrite === 'all' &&
    evaluateAvailability(placement, app, intendedRegion) === 'at-risk';
  if (!samples.every(hasChanged)) return undefined;
  if (samples.length < MAX_WATCH_SAMPLES) return 'again';
  const change = buildAvailabilityChange(app, intendedRegion, { was: 'served', service: 'at-risk' }, samples);
  return { ...change, was: 'at-risk' };
}

/** Returns a change that makes the alert about test writes urgent, once, if the run's first one still fails. Pure. */
export function findLastingWriteFailure(
  history: readonly LedgerEvent[],
  [sample]: readonly RecordedPlacement[],
  app: ApplicationConfig,
  intendedRegion: string,
): AvailabilityChange | undefined {
  const last = listAvailabilityChanges(history).at(-1)?.data;
  if (!last || !hasOnlyWriteWarning(last) || last.isLasting || !sample?.placement.writeWarning) return undefined;
  const age_s = getElapsed_s(last.since, sample.placement.at);
  if (age_s < MAX_WRITE_FAILURE_S || evaluateAvailability(sample.placement, app, intendedRegion) !== 'at-risk')
    return undefined;
  return {
    service: 'at-risk',
    was: 'at-risk',
    since: last.since,
    users: withWriteWarning(summarizeUsers(sample.placement)),
    ...collectWatchEvidence(sample.placement, app, intendedRegion),
    looked: `Still failing after ${formatDuration(age_s)}`,
    isLasting: true,
  };
}
