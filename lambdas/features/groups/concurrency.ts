import { logError } from '../../base/log.ts';
import { sleep, startWaitBudget, withWaitBudget } from '../../base/wait-budget.ts';

/**
 * Starting four plans a second stays within AWS's rate limits (core/engine/runner/pace.ts). Throttled calls could give a wrong
 * verdict on home's health.
 */
const START_INTERVAL_MS = 250;
/** Leaves a margin within the 60 s timeout of the `command` function. */
const TOTAL_TIMEOUT_MS = 45_000;

/**
 * Observes the entries concurrently, with staggered starts. An entry that fails or times out yields undefined, and does
 * not delay the others.
 */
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

/** Like `Promise.all`, but rejects only after all runs have settled. Otherwise Lambda would freeze the unfinished runs. */
export async function runAllToEnd<Entry, T>(
  entries: readonly Entry[],
  run: (entry: Entry) => Promise<T>,
): Promise<T[]> {
  const pendingRuns = entries.map(run);
  await Promise.allSettled(pendingRuns);
  return Promise.all(pendingRuns);
}
