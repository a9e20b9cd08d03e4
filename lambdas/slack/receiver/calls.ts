import { formatMilliseconds } from '../../../core/base/units.ts';
import { type HttpResponse, type OutgoingRequest, sendHttp } from './http.ts';

/**
 * `none` means that the call certainly had no effect and may be repeated. `unknown` means that the other side may have
 * acted.
 */
export type CallEffect = 'none' | 'unknown';

export class CallFailure extends Error {
  readonly effect: CallEffect;
  constructor(effect: CallEffect, message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = 'CallFailure';
    this.effect = effect;
  }
}

/**
 * Makes one HTTP call. Returns the answer with its body within `limit_ms`, or throws a CallFailure that says whether
 * the call had an effect. Errors name only the host, because the path of a response_url is a secret.
 */
export async function callHttp(request: OutgoingRequest, limit_ms: number): Promise<HttpResponse> {
  const host = request.url.host;
  if (limit_ms <= 0) throw new CallFailure('none', `no time was left to call ${host}`);
  const controller = new AbortController();
  const timer = setTimeout(() => controller.abort(), limit_ms);
  try {
    return await sendHttp(request, controller.signal);
  } catch (cause) {
    const why = controller.signal.aborted
      ? `no answer within ${formatMilliseconds(limit_ms)}`
      : (getErrorCode(cause) ?? String(cause));
    throw new CallFailure(inferCallEffect(cause), `${host}: ${why}`, { cause });
  } finally {
    clearTimeout(timer);
  }
}

/** Repeats the call if the first one certainly had no effect, within the same time limit. */
export async function callWithRetry(
  attempt: (limit_ms: number) => Promise<HttpResponse>,
  budget: TimeBudget,
): Promise<HttpResponse> {
  try {
    return await attempt(budget.getRemaining_ms());
  } catch (error) {
    if (!(error instanceof CallFailure) || error.effect === 'unknown') throw error;
    return await attempt(budget.getRemaining_ms());
  }
}

/** The time that remains until Slack's deadline for the response. */
export interface TimeBudget {
  readonly getRemaining_ms: () => number;
}

export function startTimeBudget(getNow_ms: () => number, limit_ms: number): TimeBudget {
  const deadline_ms = getNow_ms() + limit_ms;
  return { getRemaining_ms: () => deadline_ms - getNow_ms() };
}

export function capTimeout_ms(budget: TimeBudget, limit_ms: number): number {
  return Math.min(budget.getRemaining_ms(), limit_ms);
}

/** Failures before the first byte was sent. ETIMEDOUT is not one of them, because it may also mean a lost answer. */
const CONNECT_ERROR_CODES = ['ECONNREFUSED', 'ENOTFOUND', 'EAI_AGAIN', 'EHOSTUNREACH', 'ENETUNREACH'];

function inferCallEffect(cause: unknown): CallEffect {
  return CONNECT_ERROR_CODES.includes(getErrorCode(cause) ?? '') ? 'none' : 'unknown';
}

function getErrorCode(error: unknown): string | undefined {
  const hasCode = typeof error === 'object' && error !== null && 'code' in error;
  return hasCode && typeof error.code === 'string' ? error.code : undefined;
}
