import type { ApplicationConfig } from '../../base/config/schema.ts';
import type { LedgerEvent } from '../../engine/ledger.ts';
import type { RecordedPlacement } from '../../engine/placement-history.ts';
import { summarizeUsers } from '../../plan/users.ts';
import { listAvailabilityChanges } from '../../steps/report/detected-outage.ts';
import { buildAvailabilityChange, evaluateAvailability } from './availability.ts';
import { MAX_WATCH_SAMPLES } from './debounce.ts';
import type { AvailabilityChange } from './notifications.ts';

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
