import { COUNTED_CHECKS } from '../../core/plan/health/checks.ts';
import { type RetryPolicy, STANDARD_RETRY } from '../base/clients.ts';
import { createCapacityClient, createStatusClient } from '../compute/capacity.ts';
import { getDatabaseClient } from '../data/kinds.ts';
import { createFleetClients, type ObservationClients } from './fleet.ts';

/**
 * Time limits of an observation. A part that has not answered by then is reported as not seen. The function's own CPU
 * time does not count (lambdas/base/stopwatch.ts).
 */
export interface ObservationLimits {
  /** The timeout for all calls to home together. */
  readonly home_ms: number;
  readonly standbyRetry: RetryPolicy;
  /** The timeout for the whole observation, including fetching credentials for another account. */
  readonly total_ms: number;
  /**
   * Which applications' DNS records to read: all, only those whose records Muster changes (`moved`), or none. A plan
   * uses `every`, because it must cover all users, and the strategy `stop` depends on the records too.
   */
  readonly dnsRecordScope: 'every' | 'moved' | 'none';
  /** How many parallel requests for the health endpoint each load balancer gets. */
  readonly checkCount: number;
  /** Clients that batch calls across applications. By default, each read is a separate call. */
  readonly clients?: ObservationClients;
}

export const UNBATCHED_CLIENTS: ObservationClients = { getDatabaseClient, getCapacityClient: createCapacityClient };

/**
 * The limits for planning. A slow home is treated as unknown instead of delaying the plan. Throttled calls to the
 * standby are retried.
 */
export const PLAN_LIMITS: ObservationLimits = {
  home_ms: 3_000,
  // No plan is possible without knowing the writer. Retrying until `total_ms` is faster than a repeated command.
  standbyRetry: { ...STANDARD_RETRY, throttledAttempts: 24 },
  total_ms: 15_000,
  dnsRecordScope: 'every',
  checkCount: COUNTED_CHECKS,
};
/**
 * The limits for a check that a user waits for, with a short timeout for home. Before any move that can lose data,
 * Muster checks home again with a longer timeout.
 */
export const INTERACTIVE_LIMITS: ObservationLimits = { ...PLAN_LIMITS, home_ms: 1_200 };
/** The limits for a second check. The total is short, so that a hanging call barely delays the verdict on home. */
export const RECHECK_LIMITS: ObservationLimits = { ...PLAN_LIMITS, total_ms: 5_000 };
/** The limits for status, which must answer within 3 s and can be repeated. A cold start and Slack take 1 s of that. */
export const STATUS_LIMITS: ObservationLimits = {
  home_ms: 1_200,
  standbyRetry: { timeout_ms: 1_700, attempts: 2, isBestEffort: false },
  total_ms: 1_900,
  dnsRecordScope: 'moved',
  checkCount: COUNTED_CHECKS,
};

/** The limits for the status of one application, which prints its counts. */
export const SINGLE_STATUS_LIMITS: ObservationLimits = {
  ...STATUS_LIMITS,
  clients: { getDatabaseClient, getCapacityClient: createStatusClient },
};

/** The limits for a status list. They omit DNS records, because Route 53 allows an account only 10 calls a second. */
export const createFleetLimits = (): ObservationLimits => ({
  ...STATUS_LIMITS,
  dnsRecordScope: 'none',
  checkCount: 1,
  clients: createFleetClients(),
});
