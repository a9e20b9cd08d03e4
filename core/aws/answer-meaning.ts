/**
 * What an answer of the application means. A failure counts against its region, unless evidence excuses it. The manual
 * has the same rules as a table (docs/reference/assessment.md, "What an answer means").
 */

/**
 * Returns whether an answer of the application passes a check. A redirect may lead to an error page, so it passes only
 * at an address that has always redirected (core/plan/health/redirects.ts).
 */
export const doesStatusPass = (status: number, { mayRedirect = false } = {}): boolean =>
  (status >= 200 && status < 300) || (mayRedirect && isRedirectStatus(status));

export const isRedirectStatus = (status: number): boolean => status >= 300 && status < 400;

/** Returns whether access control sends this status. It is excused only if both regions refuse (core/plan/health/closed.ts). */
export const isRefusalStatus = (status: number): boolean => status === 401 || status === 403;

/** Returns whether a wrong path gets this status. A REST API of API Gateway answers 403 for a missing route. */
export const isWrongRouteStatus = (status: number): boolean => isRefusalStatus(status) || status === 404;

/**
 * Returns whether a rate limit sends this status. It fails a health check, because an overload looks the same. It says
 * nothing about a test write, which then never reached the data.
 */
export const isRateLimitStatus = (status: number): boolean => status === 429;

/**
 * Returns whether the server itself says that it is broken. Three callers go by this alone:
 * - A test write, because its 4xx may only mean that Muster lacks a token.
 * - The audit, because it runs on a machine that the team's rules may reject, and does not ask home.
 * - A drill with `verify.needsWriter`, because a drill is proof, and 408 or 429 does not show that the application ran.
 */
export const isServerErrorStatus = (status: number): boolean => status >= 500;

/** Returns whether a load balancer sends this status while it has no target, or shows the usual maintenance page. */
export const isIdleStatus = (status: number): boolean => status === 503;

/** Returns whether a CDN sends this status for an origin that it cannot reach. Those above 520 are Cloudflare's. */
export const isNoOriginStatus = (status: number): boolean => [502, 504, 521, 522, 523, 524, 530].includes(status);

/** Returns whether a failing status rejects the request itself. The others say that the server is broken or busy. */
export const isRejectionStatus = (status: number): boolean =>
  !isServerErrorStatus(status) && status !== 408 && !isRateLimitStatus(status);

/** The failing statuses that are no rejection, as a pattern for the runbook's scripts. */
export const SERVER_FAILURE_GLOB = '5?? | 408 | 429';

/**
 * Returns whether a further entrance may send this status to Muster alone. That is wider than `isRefusalStatus`, because
 * such an entrance gets no `verify.headers`, and is often a sign-in page or an API with a quota.
 */
export const isEntranceRefusalStatus = (status: number): boolean =>
  isRedirectStatus(status) || isRefusalStatus(status) || isRateLimitStatus(status);

/** A further entrance's rate limit may refuse a part of a batch. The other replies still show what users get. */
export const omitRateLimited = <Reply extends { readonly status?: number }>(
  replies: readonly Reply[],
): readonly Reply[] => replies.filter(({ status = 0 }) => !isRateLimitStatus(status));

/** How requests have failed. These fields are stored. */
export interface FailureTraits {
  /** True if the resolvers say that the name does not exist. */
  readonly hasNoAddress?: true;
  /** True if the TLS handshake failed. Such a failure is not caused by the tasks or the database. */
  readonly isTlsError?: true;
  /**
   * True for a failing 3xx or 4xx (`isRejectionStatus`). True for a batch if over a tenth of it failed in ways that no
   * missing writer explains. Older records lack it.
   */
  readonly isRejected?: true;
  /** True if an AWS load balancer sent that rejection itself. */
  readonly isRejectedByBalancer?: true;
  /** Every request got HTTP 401 or 403, or no answer to its TCP handshake. */
  readonly isTurnedAway?: true;
}

/**
 * Returns whether an application that only lacks the writer may fail like this. That includes a load balancer's 5xx,
 * because tasks may crash or hang without the writer.
 */
export const mayLackWriter = ({ hasNoAddress, isRejected, isTlsError, isTurnedAway }: FailureTraits): boolean =>
  !(hasNoAddress || isRejected || isTlsError || isTurnedAway);

/**
 * Returns whether a region that only lacks tasks may fail like this. A proxy of the team may answer anything for a
 * service without tasks, but the rules of a load balancer do not depend on them.
 */
export const mayLackTasks = ({ hasNoAddress, isRejectedByBalancer, isTlsError }: FailureTraits): boolean =>
  !(hasNoAddress || isRejectedByBalancer || isTlsError);

/** Formats a status. HTTP 429 gets a hint, because Muster's own requests may have caused it. */
export const formatHttpStatus = (status: number): string =>
  `HTTP ${status}${isRateLimitStatus(status) ? ' (a rate limit may hit Muster alone: allow bursts)' : ''}`;
