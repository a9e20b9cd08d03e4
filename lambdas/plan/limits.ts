import { COUNTED_CHECKS } from '../../core/plan/checks.ts';
import { type RetryPolicy, STANDARD_RETRY } from '../base/clients.ts';
import { createCapacityClient } from '../compute/capacity.ts';
import { getDatabaseClient } from '../data/kinds.ts';
import { createFleetClients, type ObservationClients } from './fleet.ts';

/**
 * Time limits of an observation. A part that has not answered by then is reported as not seen. The function's own CPU time
 * does not count (lambdas/base/stopwatch.ts).
 */
export interface ObservationLimits {
  /** For all calls to home together. */
  readonly home_ms: number;
  readonly standbyRetry: RetryPolicy;
  /** For everything, including credentials for another account. */
  readonly total_ms: number;
  /**
   * Which applications' records to read. Applications with the strategy `stop` depend on them too, and a plan must
   * include all their users.
   */
  readonly dnsRecordScope: 'every' | 'moved' | 'none';
  /** How many requests for the health page each load balancer gets at once. */
  readonly checkCount: number;
  /** If left out, each question is a call of its own. */
  readonly clients?: ObservationClients;
}

export const UNBATCHED_CLIENTS: ObservationClients = { getDatabaseClient, getCapacityClient: createCapacityClient };

/** Muster makes a plan without home rather than late. It asks a throttled standby again. */
export const PLAN_LIMITS: ObservationLimits = {
  home_ms: 3_000,
  // Without the writer there is no plan. Up to `total_ms`, another try costs people less than another command.
  standbyRetry: { ...STANDARD_RETRY, throttledAttempts: 24 },
  total_ms: 15_000,
  dnsRecordScope: 'every',
  checkCount: COUNTED_CHECKS,
};
/**
 * For checks that people wait for. A lost home gets no more time here. Before Muster gives up any data, it checks home
 * for longer.
 */
export const INTERACTIVE_LIMITS: ObservationLimits = { ...PLAN_LIMITS, home_ms: 1_200 };
/** For a second check. A fact that stays unknown delays the verdict on home by little. */
export const RECHECK_LIMITS: ObservationLimits = { ...PLAN_LIMITS, total_ms: 5_000 };
/** People wait at most 3 s for the answer, and can ask again. A cold start and Slack take one of these seconds. */
export const STATUS_LIMITS: ObservationLimits = {
  home_ms: 1_200,
  standbyRetry: { timeout_ms: 1_700, attempts: 2, isBestEffort: false },
  total_ms: 1_900,
  dnsRecordScope: 'moved',
  checkCount: COUNTED_CHECKS,
};

/** For a line about each of many applications. Route 53 accepts 10 calls a second from an account. */
export const createFleetLimits = (): ObservationLimits => ({
  ...STATUS_LIMITS,
  dnsRecordScope: 'none',
  checkCount: 1,
  clients: createFleetClients(),
});
