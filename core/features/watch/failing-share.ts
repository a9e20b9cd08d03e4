import type { ApplicationConfig } from '../../base/config/schema.ts';
import { formatDuration, getElapsed_s } from '../../engine/format/text.ts';
import type { Placement } from '../../plan/placement.ts';
import { summarizeUsers } from '../../plan/users.ts';
import { collectWatchEvidence, evaluateAvailability } from './availability.ts';
import type { FailedChecks } from './failed-checks.ts';
import { type AvailabilityChange, areUsersAffected } from './notifications.ts';

/** A share of failures lasts if half of the runs in so many minutes saw it. Blips are seen by one run each. */
export const SHARE_WINDOW_MINUTES = 10;
const MIN_FAILING_RUNS = 5;
/** An application that always fails one request in a hundred stays below this. */
const MIN_FAILED_CHECKS = 8;
/** If a tenth of the requests failed, the checks of this time would all pass once in 300 tries. */
const ALL_CLEAR_AFTER_S = 300;

export interface FailingShareEvidence {
  readonly app: ApplicationConfig;
  readonly intendedRegion: string;
  /** The first check of this run. */
  readonly placement: Placement;
  /** What people heard last. */
  readonly lastChange: AvailabilityChange | undefined;
  /** Of the runs since the last recovery or move, oldest first, with this one's. */
  readonly failures: readonly FailedChecks[];
}

/**
 * One run cannot tell a lasting share of failures from a blip, nor its end from luck. Returns what people should hear, given
 * the `change` that this run has found by itself. Pure.
 */
export function correctForFailingShare(
  change: AvailabilityChange | undefined,
  evidence: FailingShareEvidence,
): AvailabilityChange | undefined {
  const { app, intendedRegion, placement, lastChange } = evidence;
  // The share differs from run to run, which is no news.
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
  // An outage ends at once, unless a share of the requests goes on failing. Its alert does not ease meanwhile: near either
  // end of the range, chance would change it every few minutes.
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
  users: summarizeUsers(placement),
  ...collectWatchEvidence(placement, app, intendedRegion),
  looked: `No check of the application failed in ${formatDuration(ALL_CLEAR_AFTER_S)}`,
});

function buildShareChange(evidence: FailingShareEvidence, failures: readonly FailedChecks[]): AvailabilityChange {
  const { at } = evidence.placement;
  const since = failures[0]?.at ?? at;
  const looked = `Failed checks since then: ${countFailedChecks(failures)}`;
  return { ...buildChange(evidence), since, isPartial: true, looked };
}
