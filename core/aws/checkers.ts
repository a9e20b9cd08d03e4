/** The latest result of one Route 53 health checker, before any inversion (API reference, GetHealthCheckStatus). */
export interface CheckerReport {
  /** `Success: ...` or `Failure: ...`. */
  readonly status: string;
  readonly checkedAt_ms: number;
}

/**
 * An endpoint passes if more than this fraction of Route 53's checkers reports success (Developer Guide, "How Amazon
 * Route 53 determines ...").
 */
const CHECKER_QUORUM_SHARE = 0.18;
/** A health check probes from at least three regions. Fewer reports mean that it is still propagating to the checkers. */
const MIN_CHECKER_COUNT = 3;

const getMatchingShare = (reports: readonly CheckerReport[], isMatch: (report: CheckerReport) => boolean): number =>
  reports.length === 0 ? 0 : reports.filter(isMatch).length / reports.length;

export const isEndpointPassing = (reports: readonly CheckerReport[]): boolean =>
  getMatchingShare(reports, ({ status }) => status.startsWith('Success')) > CHECKER_QUORUM_SHARE;

/** Returns whether most checkers get a 404. Any other failure means that the flag's endpoint does not work. */
export const is404ForMostCheckers = (reports: readonly CheckerReport[]): boolean =>
  getMatchingShare(reports, ({ status }) => /\b404\b/.test(status)) > 0.5;

/** A period in which the number of checkers has not grown and their combined result has not changed. */
export interface CheckerStreak {
  readonly isPassing: boolean;
  readonly checkerCount: number;
  readonly startedAt_ms: number;
}

/** Returns the streak after these reports, or undefined if there are too few. A new checker or result starts it again. */
export function updateCheckerStreak(
  streak: CheckerStreak | undefined,
  reports: readonly CheckerReport[],
): CheckerStreak | undefined {
  if (reports.length < MIN_CHECKER_COUNT) return undefined;
  if (streak !== undefined && streak.isPassing === isEndpointPassing(reports) && reports.length <= streak.checkerCount)
    return streak;
  const startedAt_ms = Math.max(...reports.map(({ checkedAt_ms }) => checkedAt_ms));
  return { isPassing: isEndpointPassing(reports), checkerCount: reports.length, startedAt_ms };
}

/**
 * Returns whether the streak has lasted long enough for the health check's status to match the reports. A checker
 * changes its verdict only after `FailureThreshold` equal results, which take `settleTime_ms`. Until then a new check
 * counts as healthy, and a new inverted check as unhealthy. No API shows that status, so this function infers it from
 * the checkers' timestamps.
 */
export const isStreakSettled = (
  streak: CheckerStreak,
  reports: readonly CheckerReport[],
  settleTime_ms: number,
): boolean =>
  getMatchingShare(reports, ({ checkedAt_ms }) => checkedAt_ms < streak.startedAt_ms + settleTime_ms) <=
  CHECKER_QUORUM_SHARE;

/**
 * Returns whether the checkers in one region are enough to make an endpoint pass. It assumes that each region has equally many.
 * A health check that names no regions asks from all eight (API reference, HealthCheckConfig).
 */
export const canRegionPassAlone = (region: string, checkerRegions: readonly string[]): boolean =>
  checkerRegions.includes(region) && 1 / new Set(checkerRegions).size > CHECKER_QUORUM_SHARE;

/**
 * Returns a checker's error if at least half of the checkers find the flag's endpoint broken. A working endpoint
 * answers 404, or 200 while the flag is set.
 */
export function findFlagEndpointFault(reports: readonly Pick<CheckerReport, 'status'>[]): string | undefined {
  const faults = reports.filter(({ status }) => !/^Success|\b404\b/.test(status));
  return faults.length * 2 >= reports.length ? faults[0]?.status : undefined;
}
