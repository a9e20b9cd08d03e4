import type { ApplicationConfig } from '../base/config/schema.ts';
import type { LedgerEvent } from '../events/events.ts';
import type { RecordedPlacement } from '../evidence/placement-history.ts';
import { summarizeUsers } from '../plan/placement/users.ts';
import { listAvailabilityChanges } from '../steps/report/detected-outage.ts';
import { buildAvailabilityChange } from './availability.ts';
import { MAX_WATCH_SAMPLES } from './debounce.ts';
import type { AvailabilityChange } from './notifications.ts';

/**
 * Returns a change if an outage that was reported as partial now affects all users. Every sample of the run must agree,
 * so it returns `again` until there are enough samples. Pure.
 */
export function findOutageSpreadToAllUsers(
  history: readonly LedgerEvent[],
  samples: readonly RecordedPlacement[],
  app: ApplicationConfig,
  intendedRegion: string,
): AvailabilityChange | 'again' | undefined {
  const { service, users, isDamped } = listAvailabilityChanges(history).at(-1)?.data ?? {};
  const wasPosted = history.at(-1)?.type !== 'service-changed';
  if (service !== 'not-served' || users?.canWrite !== 'some' || isDamped || !wasPosted) return undefined;
  if (samples.some(({ placement }) => summarizeUsers(placement).canWrite !== 'none')) return undefined;
  const [firstSample] = samples;
  if (firstSample === undefined || samples.length < MAX_WATCH_SAMPLES) return 'again';
  const change = buildAvailabilityChange(app, intendedRegion, { was: 'at-risk', service }, samples);
  return { ...change, was: service, since: firstSample.placement.at, isLasting: true };
}
