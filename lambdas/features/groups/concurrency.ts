import { logError } from '../../base/log.ts';
import { sleep, startWaitBudget, withWaitBudget } from '../../base/wait-budget.ts';

/** Four plans a second stay within AWS's rates (core/engine/pace.ts). A throttled check would misjudge home. */
const START_INTERVAL_MS = 250;
/** `command` has 60 s. */
const TOTAL_TIMEOUT_MS = 45_000;

/** Begins to observe one application after the other. One that fails or is late has no result, and holds up no other. */
export function observeStaggered<Entry, T>(
  entries: readonly Entry[],
  observe: (entry: Entry) => Promise<T>,
): Promise<readonly (T | undefined)[]> {
  const waitBudget = startWaitBudget(TOTAL_TIMEOUT_MS);
  return Promise.all(
    entries.map(async (entry, index) => {
      await sleep(index * START_INTERVAL_MS);
      const pending = observe(entry).catch((error: unknown) => void logError(`not planned: ${String(error)}`));
      return withWaitBudget(waitBudget, pending, undefined);
    }),
  );
}

/** Like `Promise.all`, but throws only when all have ended. Lambda would freeze the others half way. */
export async function runAllToEnd<Entry, T>(
  entries: readonly Entry[],
  run: (entry: Entry) => Promise<T>,
): Promise<T[]> {
  const pendingRuns = entries.map(run);
  await Promise.allSettled(pendingRuns);
  return Promise.all(pendingRuns);
}
