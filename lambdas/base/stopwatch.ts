/**
 * Splits elapsed time into the function's own work and its waiting. A cold function needs hundreds of milliseconds of CPU to
 * build, sign and send its requests, and more on a slow machine. That time says nothing about the other side.
 */
export interface Stopwatch {
  getCpuTime_ms(): number;
  getWaitTime_ms(): number;
}

/** CPU time above this cap counts as waiting, so that every timeout expires before the Lambda function times out. */
export const MAX_CPU_MS = Number(process.env['MUSTER_MAX_CPU_MS'] ?? 10_000);

/**
 * If the wall clock runs ahead of the event loop's clock by more than this, the wall clock was adjusted. The two cannot
 * be compared then, so no CPU time is subtracted.
 */
const MAX_CLOCK_DRIFT_MS = 50;

/** Returns how long the event loop has worked and waited (nodejs.org/api/perf_hooks.html). */
const readEventLoopUsage = () => performance.eventLoopUtilization?.() ?? { active: 0, idle: 0 };

export function startStopwatch(): Stopwatch {
  const startedAt_ms = Date.now();
  const startUsage = readEventLoopUsage();
  const getCpuTime_ms = (): number => {
    const usage = readEventLoopUsage();
    const [active_ms, idle_ms] = [usage.active - startUsage.active, usage.idle - startUsage.idle];
    return Date.now() - startedAt_ms > active_ms + idle_ms + MAX_CLOCK_DRIFT_MS
      ? 0
      : Math.min(MAX_CPU_MS, Math.round(active_ms));
  };
  return { getCpuTime_ms, getWaitTime_ms: () => Math.max(0, Date.now() - startedAt_ms - getCpuTime_ms()) };
}
