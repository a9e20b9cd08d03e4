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
/** With this pause and the longest check after it, a step's call still ends within its function's time limit. */
const MAX_POLL_INTERVAL_S = 40;

/**
 * Returns the least seconds between two checks of a step. `callsPerPoll` is the most calls that one check makes to one API.
 */
export const getMinPollInterval_s = (inFlightCount: number, callsPerPoll = 1): number =>
  Math.min(MAX_POLL_INTERVAL_S, Math.max(1, (inFlightCount * callsPerPoll) / MAX_CALLS_PER_S));

/**
 * Returns the seconds until a throttled check is repeated. They double each time in a row, up to 20 s. The SDK's own
 * retries have already waited before. Where users wait for the step (`areUsersWaiting`), at most 5 s. `jitter`, from 0 to 1, spreads operations that were throttled in the same second.
 */
export const getThrottleBackoff_s = (throttleCount: number, jitter: number, areUsersWaiting = false): number =>
  Math.min(areUsersWaiting ? 5 : 20, 1.25 * 2 ** throttleCount) * (0.5 + jitter / 2);

/**
 * Returns for how many seconds a step may use what it read of the ledger. It obeys an abort, a vote or another step's
 * news within 3 s. Past the point of no return, no abort is accepted, and a step waits for AWS and not for people.
 * Before a change, it always reads the ledger.
 */
export const getLedgerCacheTtl_s = ({
  standingNoReturns,
}: {
  readonly standingNoReturns: readonly unknown[];
}): number => (standingNoReturns.length === 0 ? 2 : 5);

/**
 * Returns how often, in seconds, a waiting step records what it sees. This shows people that it works, and redraws the
 * message. It is rarer in a wait of hours, and when many operations share Slack's and the ledger's rates.
 */
export const getProgressInterval_s = (inFlightCount: number, waited_s: number): number =>
  Math.max(30, 5 * inFlightCount, waited_s / 60);

export const roundUpToPowerOfTwo = (count: number): number => 2 ** Math.ceil(Math.log2(Math.max(1, count)));

/** Returns the new count, or undefined if the operation's present one is close enough. */
export function findInFlightCountToRecord(recordedCount: number, currentCount: number): number | undefined {
  const roundedCount = roundUpToPowerOfTwo(currentCount);
  return roundedCount > recordedCount || roundedCount * 2 < recordedCount ? roundedCount : undefined;
}
