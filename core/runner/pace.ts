/**
 * How often operations call AWS and read the ledger. They share the rates of one account, so it depends on how many are
 * in flight. The reconciler counts them every minute and tells each running one (`operations-counted`), so no step has
 * to ask.
 */

/**
 * The calls a second that all operations together make to one API. Elastic Load Balancing has the lowest documented
 * rate of the APIs that checks call: all `Describe*` together 40 at once, then 10 a second
 * (https://docs.aws.amazon.com/elasticloadbalancing/latest/userguide/elb-api-throttling.html). Route 53 also accepts
 * 10, and ECS 20 of `DescribeServices`. RDS and Application Auto Scaling publish none. The rest is left to other
 * callers.
 */
const MAX_CALLS_PER_S = 8;
/** The longest poll interval. This wait plus the slowest check still fits within the step's Lambda timeout. */
const MAX_POLL_INTERVAL_S = 40;

/**
 * Returns the minimum interval between two polls of a step. `callsPerPoll` is the most calls that a poll makes to one
 * API.
 */
export const getMinPollInterval_s = (inFlightCount: number, callsPerPoll = 1): number =>
  Math.min(MAX_POLL_INTERVAL_S, Math.max(1, (inFlightCount * callsPerPoll) / MAX_CALLS_PER_S));

/**
 * Returns the exponential backoff for a throttled poll, on top of the SDK's own retries. It is capped at 20 s, or at 5
 * s if users are waiting for the step. `jitter`, from 0 to 1, spreads out operations that were throttled at the same
 * time.
 */
export const getThrottleBackoff_s = (throttleCount: number, jitter: number, areUsersWaiting = false): number =>
  Math.min(areUsersWaiting ? 5 : 20, 1.25 * 2 ** throttleCount) * (0.5 + jitter / 2);

/**
 * Returns how long a step may cache the ledger. The short TTL lets a step react to an abort, a vote or another step
 * within 3 s. After the point of no return the TTL is longer, because aborts are refused and the step only waits for
 * AWS. A step always rereads the ledger before it makes a change.
 */
export const getLedgerCacheTtl_s = ({
  standingNoReturns,
}: {
  readonly standingNoReturns: readonly unknown[];
}): number => (standingNoReturns.length === 0 ? 2 : 5);

export const MIN_PROGRESS_INTERVAL_S = 30;

/**
 * Returns how often a waiting step records its progress, which updates the Slack message. The interval grows during
 * very long waits, and when many operations share the rate limits of Slack and the ledger.
 */
export const getProgressInterval_s = (inFlightCount: number, waited_s: number): number =>
  Math.max(MIN_PROGRESS_INTERVAL_S, 5 * inFlightCount, waited_s / 60);

export const roundUpToPowerOfTwo = (count: number): number => 2 ** Math.ceil(Math.log2(Math.max(1, count)));

/** Returns the number of running operations to record, or undefined if the recorded number is close enough. */
export function findInFlightCountToRecord(recordedCount: number, currentCount: number): number | undefined {
  const roundedCount = roundUpToPowerOfTwo(currentCount);
  return roundedCount > recordedCount || roundedCount * 2 < recordedCount ? roundedCount : undefined;
}

/**
 * The poll interval of the gate, the final check of whether a move will help. It is long because each check sends
 * dozens of requests to an application that may be struggling.
 */
export const GATE_POLL_INTERVAL_S = 10;
