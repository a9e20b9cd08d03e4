import type { ApplicationConfig } from '../base/config/schema.ts';
import type { Placement } from '../plan/placement/placement.ts';
import { summarizeUsers, withWriteWarning } from '../plan/placement/users.ts';
import { formatDuration, getElapsed_s } from '../wording/text.ts';
import { collectWatchEvidence, evaluateAvailability } from './availability.ts';
import type { FailedChecks } from './failed-checks.ts';
import { type AvailabilityChange, areUsersAffected } from './notifications.ts';

/** A partial failure counts as sustained if half of the watch runs in this window saw it. A blip appears in only one run. */
export const SHARE_WINDOW_MINUTES = 10;
const MIN_FAILING_RUNS = 5;
/** The fewest failed checks in the window that cause an alert. A steady error rate of 1% stays below it. */
const MIN_FAILED_CHECKS = 8;
/**
 * How long all checks must pass before a partial failure counts as over. At an error rate of 10%, that would happen by
 * chance once in 300 times.
 */
const ALL_CLEAR_AFTER_S = 300;

export interface FailingShareEvidence {
  readonly app: ApplicationConfig;
  readonly intendedRegion: string;
  /** The first check of this run. */
  readonly placement: Placement;
  /** The last change that the watch reported. */
  readonly lastChange: AvailabilityChange | undefined;
  /** The failed checks of the runs since the last recovery or move, oldest first, including the current run. */
  readonly failures: readonly FailedChecks[];
}

/**
 * Decides which change of availability to report, using the failed probes of earlier runs too. A single run cannot tell
 * a sustained error rate from a blip, or a recovery from luck. Pure.
 */
export function correctForFailingShare(
  change: AvailabilityChange | undefined,
  evidence: FailingShareEvidence,
): AvailabilityChange | undefined {
  const { app, intendedRegion, placement, lastChange } = evidence;
  // Do not report a partial failure again just because its error rate varies between runs.
  const wasShareTold =
    lastChange !== undefined && areUsersAffected(lastChange) && evidence.failures.some(({ isShare }) => isShare);
  if (change?.isPartial && wasShareTold) return undefined;
  if (change !== undefined && areUsersAffected(change)) return change;
  const listFailures = (maxAge_s: number): readonly FailedChecks[] =>
    evidence.failures.filter(({ at }) => getElapsed_s(at, placement.at) <= maxAge_s);
  const failures = listFailures(SHARE_WINDOW_MINUTES * 60);
  if (lastChange === undefined || !areUsersAffected(lastChange)) {
    const isLasting = failures.length >= MIN_FAILING_RUNS && countFailedChecks(failures) >= MIN_FAILED_CHECKS;
    return isLasting && failures.at(-1)?.at === placement.at ? buildShareChange(evidence, failures) : change;
  }
  const newestFailures = listFailures(ALL_CLEAR_AFTER_S);
  // Report a recovery at once, unless some requests still fail. Until then, do not downgrade the alert: at a very high
  // or very low error rate, chance would flip it every few minutes.
  if (lastChange.service === 'not-served') return newestFailures.some(({ isShare }) => isShare) ? undefined : change;
  if (newestFailures.length > 0 || getElapsed_s(lastChange.since, placement.at) <= ALL_CLEAR_AFTER_S) return undefined;
  // Users are served again, while another part still fails.
  return (
    change ?? (evaluateAvailability(placement, app, intendedRegion) === 'at-risk' ? buildChange(evidence) : undefined)
  );
}

const countFailedChecks = (failures: readonly FailedChecks[]): number =>
  failures.reduce((sum, { count }) => sum + count, 0);

const buildChange = ({ app, intendedRegion, placement, lastChange }: FailingShareEvidence): AvailabilityChange => ({
  service: 'at-risk',
  was: lastChange?.service ?? 'served',
  since: placement.at,
  users: withWriteWarning(summarizeUsers(placement)),
  ...collectWatchEvidence(placement, app, intendedRegion),
  looked: `No check of the application failed in ${formatDuration(ALL_CLEAR_AFTER_S)}`,
});

function buildShareChange(evidence: FailingShareEvidence, failures: readonly FailedChecks[]): AvailabilityChange {
  const { at } = evidence.placement;
  const since = failures[0]?.at ?? at;
  const looked = `Failed checks since then: ${countFailedChecks(failures)}`;
  return { ...buildChange(evidence), since, isPartial: true, looked };
}
