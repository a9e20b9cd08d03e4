import type { Result } from '../../core/base/result.ts';
import { type AwsCallFailure, formatNoAnswer, tryCall } from './errors.ts';
import { startStopwatch } from './stopwatch.ts';

/** A time limit that counts only the time in which the function waits (stopwatch.ts). */
export interface WaitBudget {
  readonly limit_ms: number;
  getRemaining_ms(): number;
  /** Calls `expire` when no time is left. Returns the function that cancels. */
  onExpiry(expire: () => void): () => void;
}

/** A budget with less time left than this expires, instead of scheduling another timer. */
const MIN_TIMER_MS = 5;

export function startWaitBudget(limit_ms: number): WaitBudget {
  const stopwatch = startStopwatch();
  const getRemaining_ms = (): number => Math.max(0, limit_ms - stopwatch.getWaitTime_ms());
  const onExpiry = (expire: () => void): (() => void) => {
    let timer: NodeJS.Timeout;
    const scheduleExpiry = (): void => {
      const cpuAtStart_ms = stopwatch.getCpuTime_ms();
      timer = setTimeout(
        () =>
          Math.min(stopwatch.getCpuTime_ms() - cpuAtStart_ms, getRemaining_ms()) < MIN_TIMER_MS
            ? expire()
            : scheduleExpiry(),
        getRemaining_ms(),
      );
    };
    scheduleExpiry();
    return () => clearTimeout(timer);
  };
  return { limit_ms, getRemaining_ms, onExpiry };
}

/** Returns the result of `promise`, or `fallback` if the budget expires first. The promise is not cancelled. */
export async function withWaitBudget<T>(budget: WaitBudget, promise: Promise<T>, fallback: T): Promise<T> {
  let cancelTimeout = (): void => undefined;
  const timeout = new Promise<T>((resolve) => {
    cancelTimeout = budget.onExpiry(() => resolve(fallback));
  });
  try {
    return await Promise.race([promise, timeout]);
  } finally {
    cancelTimeout();
  }
}

/** Like `tryCall`, but after `timeout_ms` returns a failure that names the unresponsive service. */
export const tryCallWithin = <T>(
  timeout_ms: number,
  service: string,
  call: Promise<T>,
): Promise<Result<T, AwsCallFailure>> =>
  withWaitBudget<Result<T, AwsCallFailure>>(startWaitBudget(timeout_ms), tryCall(call), {
    ok: false,
    failure: { kind: 'silent', text: `${service} gave ${formatNoAnswer(timeout_ms)}` },
  });

export const sleep = (delay_ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, delay_ms));
