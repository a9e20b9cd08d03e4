import { ConfiguredRetryStrategy } from '@smithy/core/retry';
import type { RetryErrorInfo, StandardRetryToken } from '@smithy/types';
import { createAgentsWithTimeout } from './connections.ts';
import { FAILED_CALL_LOGGER } from './failed-calls.ts';

export interface RetryPolicy {
  /** The limit of one attempt, including the connection. The function's own CPU time does not count. */
  readonly timeout_ms: number;
  readonly attempts: number;
  /** The number of attempts if AWS throttles the call. Defaults to `attempts`. */
  readonly throttledAttempts?: number;
  /**
   * True if the operation must not depend on the response. Such calls are marked in the user agent, so they can be
   * recognised in CloudTrail.
   */
  readonly isBestEffort: boolean;
}

/**
 * The policy for essential calls to the standby. Throttled calls get more attempts, because retrying takes seconds,
 * while giving up fails the user's whole command.
 */
export const STANDARD_RETRY: RetryPolicy = {
  timeout_ms: 10_000,
  attempts: 4,
  throttledAttempts: 8,
  isBestEffort: false,
};

/** Returns a single-attempt policy, for calls to a move's source region and to control planes in other regions. */
export const createBestEffortRetry = (timeout_ms: number): RetryPolicy => ({
  timeout_ms,
  attempts: 1,
  isBestEffort: true,
});

/**
 * Returns the options for a service that only supplements another service's data. An unresponsive service delays the
 * caller by at most 1.5 s. Throttled calls are still retried.
 */
export const withShortTimeout = (clientOptions: ClientOptions): ClientOptions =>
  clientOptions.isBestEffort
    ? clientOptions
    : {
        ...clientOptions,
        timeout_ms: Math.min(1_500, clientOptions.timeout_ms * 0.6),
        attempts: 1,
        throttledAttempts: 5,
      };

/** The retry policy, and the account to call. Every call about an application names its account. */
export interface ClientOptions extends RetryPolicy {
  /** Undefined for Muster's own account, with the function's own role. */
  readonly account: AssumedAccount | undefined;
}

/** Another account, and where its credentials come from (client-options.ts). */
interface AssumedAccount {
  readonly id: string;
  readonly getCredentials: () => Promise<{ readonly accessKeyId: string; readonly secretAccessKey: string }>;
}

/**
 * Caches one client for each region, account and retry policy, because creating a client costs CPU time. Its
 * connections still last only one invocation (connections.ts). Best-effort clients are not cached, because their
 * timeouts vary from call to call.
 */
export function cachePerRegion<Client, Options extends RetryPolicy>(
  create: (region: string, options: Options) => Client,
): (region: string, options: Options) => Client {
  const cache = new Map<string, Client>();
  return (region, options) => {
    if (options.isBestEffort) return create(region, options);
    const key = `${region} ${options.attempts}/${options.throttledAttempts} x ${options.timeout_ms} ms in ${findAssumedAccount(options)?.id ?? 'own'}`;
    const client = cache.get(key) ?? create(region, options);
    cache.set(key, client);
    return client;
  };
}

const findAssumedAccount = (options: RetryPolicy | ClientOptions): AssumedAccount | undefined =>
  'account' in options ? options.account : undefined;

/** A tag in the user agent of every AWS call. Steps set it with `setUserAgentTag`. */
let userAgentTag = 'muster';
export function setUserAgentTag(tag: string): void {
  userAgentTag = tag;
}

/**
 * After a few throttled tries, the SDK pauses for up to 20 s. Muster makes few calls, and users wait for each of them
 * during an outage, when AWS throttles many customers. So it never pauses for more than 2 s, with full jitter.
 */
const MAX_BACKOFF_MS = 2_000;
const pickBackoff_ms = (attemptCount: number): number =>
  Math.random() * Math.min(MAX_BACKOFF_MS, 200 * 2 ** attemptCount);

/**
 * Disables the SDK's retry quota, which all calls of a client share. Heavy throttling drains that quota within minutes,
 * and then no call is retried. Muster makes few calls, each with limited attempts, so every retry gets a full quota.
 */
class UnbudgetedRetryStrategy extends ConfiguredRetryStrategy {
  readonly #policy: RetryPolicy;

  constructor(policy: RetryPolicy) {
    super(policy.attempts, pickBackoff_ms);
    this.#policy = policy;
  }

  override refreshRetryTokenForRetry(token: StandardRetryToken, error: RetryErrorInfo): Promise<StandardRetryToken> {
    const { attempts, throttledAttempts = attempts } = this.#policy;
    const maxAttempts = error.errorType === 'THROTTLING' ? throttledAttempts : attempts;
    return new ConfiguredRetryStrategy(maxAttempts, pickBackoff_ms).refreshRetryTokenForRetry(token, error);
  }
}

/** The connection timeout for calls with a longer overall timeout, so that they retry a failed connection sooner. */
const CONNECT_TIMEOUT_MS = 3_000;

/** The settings that every SDK client of ours gets. */
export function createClientConfig(region: string, policy: RetryPolicy | ClientOptions) {
  const account = findAssumedAccount(policy);
  return {
    region,
    ...(account === undefined ? {} : { credentials: account.getCredentials }),
    retryStrategy: new UnbudgetedRetryStrategy(policy),
    logger: FAILED_CALL_LOGGER,
    requestHandler: {
      ...createAgentsWithTimeout(policy.timeout_ms),
      ...(policy.timeout_ms > CONNECT_TIMEOUT_MS ? { connectionTimeout: CONNECT_TIMEOUT_MS } : {}),
    },
    customUserAgent: [['muster', userAgentTag], ...(policy.isBestEffort ? [['muster-best-effort', 'yes']] : [])] as [
      string,
      string,
    ][],
  };
}
