import type { ApplicationConfig } from '../base/config/schema.ts';
import type { RecordedPlacement } from '../evidence/placement-history.ts';
import type { Placement } from '../plan/placement/placement.ts';
import { summarizeUsers } from '../plan/placement/users.ts';
import { getElapsed_s } from '../wording/text.ts';
import { AVAILABILITIES, type Availability, evaluateAvailability, getSeverity } from './availability.ts';

/** The most checks in one run, and how many of them must report a worse state. */
export const MAX_WATCH_SAMPLES = 5;
const MIN_AGREEING_SAMPLES = 4;
/** Seconds between two probes. Five probes span 42 s, so short blips do not alert. */
export const WATCH_SAMPLE_INTERVAL_S = 10.5;

/**
 * The age range of an outage that is recorded but not yet reported. From `min` on, an earlier run must have seen it.
 * After `max`, the watch takes no extra samples to confirm it.
 */
const UNCONFIRMED_OUTAGE_AGE_S = { min: 60, max: 900 };

/**
 * Returns the availability of each sample in a run. Returns [] to request more samples if all are inconclusive about an
 * outage that an earlier run saw.
 * An inconclusive sample counts as `believed`. It counts as `not-served` instead if another sample confirms the outage,
 * with the same routing and the same result for users. Otherwise a throttled API could delay the alert indefinitely.
 * Pure.
 */
export function evaluateSamples(
  samples: readonly RecordedPlacement[],
  app: ApplicationConfig,
  intendedRegion: string,
  believed: Availability,
): readonly Availability[] {
  const availabilities = samples.map(({ placement }) => evaluateAvailability(placement, app, intendedRegion));
  const [firstSample] = samples;
  const outageAge_s =
    firstSample?.outage === undefined ? 0 : getElapsed_s(firstSample.outage.since, firstSample.placement.at);
  const isUnconfirmed = believed !== 'not-served' && outageAge_s >= UNCONFIRMED_OUTAGE_AGE_S.min;
  const canSampleAgain = samples.length < MAX_WATCH_SAMPLES && outageAge_s <= UNCONFIRMED_OUTAGE_AGE_S.max;
  if (isUnconfirmed && canSampleAgain && availabilities.every((availability) => availability === undefined)) return [];
  const confirmingSamples = isUnconfirmed ? samples.filter((_, index) => availabilities[index] === 'not-served') : [];
  const isSameOutage = ({ placement, outage }: RecordedPlacement): boolean =>
    outage !== undefined && confirmingSamples.some((sample) => isSameForUsers(sample.placement, placement));
  return samples.map((sample, index) => availabilities[index] ?? (isSameOutage(sample) ? 'not-served' : believed));
}

/** Returns whether users were seen to be sent to the same regions, and to get the same answer there. */
const isSameForUsers = (a: Placement, b: Placement): boolean =>
  a.users.known &&
  b.users.known &&
  a.users.value.result === b.users.value.result &&
  summarizeUsers(a).routedTo.join() === summarizeUsers(b).routedTo.join();

/**
 * Returns the availability to report, or `again` if more checks are needed. A change for the worse needs 4 of 5 checks,
 * including the first and the last, so a blip that ends before the last check is ignored. A change for the better needs
 * all 5. The result is the mildest state on which enough checks agree, and a deterioration is never reported as worse
 * than the last check. Pure.
 */
export function debounceAvailability(reported: Availability, samples: readonly Availability[]): Availability | 'again' {
  const [firstSample] = samples;
  if (firstSample === undefined) return 'again';
  const isWorse = getSeverity(firstSample) > getSeverity(reported);
  const maxDissentCount = isWorse ? MAX_WATCH_SAMPLES - MIN_AGREEING_SAMPLES : 0;
  const agreeingSamples = samples.filter((sample) =>
    isWorse ? getSeverity(sample) > getSeverity(reported) : getSeverity(sample) < getSeverity(reported),
  );
  if (samples.length - agreeingSamples.length > maxDissentCount) return reported;
  if (samples.length < MAX_WATCH_SAMPLES) return 'again';
  const lastSeverity = getSeverity(samples.at(-1) ?? reported);
  const severities = agreeingSamples.map(getSeverity).sort((a, b) => a - b);
  const agreedSeverity = isWorse
    ? Math.min(severities.at(-MIN_AGREEING_SAMPLES) ?? 0, lastSeverity)
    : (severities.at(-1) ?? 0);
  return (isWorse ? agreedSeverity > getSeverity(reported) : agreedSeverity < getSeverity(reported))
    ? (AVAILABILITIES[agreedSeverity] ?? reported)
    : reported;
}
