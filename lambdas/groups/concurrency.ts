import type { GroupMoveKind } from '../../core/events/group-request.ts';
import { logError } from '../base/log.ts';
import { sleep, startWaitBudget, withWaitBudget } from '../base/wait-budget.ts';

/**
 * Starting plans at these intervals stays within AWS's rate limits (core/runner/pace.ts). Throttled calls could give
 * a wrong verdict on home's health. A failback's plan reads more of home: it makes about 11 calls to RDS there.
 */
const START_INTERVALS_MS: Readonly<Record<GroupMoveKind, number>> = { promote: 250, failback: 600 };
/** Leaves a margin within the 60 s timeout of the `command` function. */
const TOTAL_TIMEOUT_MS = 45_000;

/**
 * Observes the entries concurrently, with staggered starts. An entry that fails or times out yields undefined, and does
 * not delay the others.
 */
export function observeStaggered<Entry, T>(
  kind: GroupMoveKind,
  entries: readonly Entry[],
  observe: (entry: Entry) => Promise<T>,
): Promise<readonly (T | undefined)[]> {
  const waitBudget = startWaitBudget(TOTAL_TIMEOUT_MS);
  return Promise.all(
    entries.map(async (entry, index) => {
      const delay_ms = index * START_INTERVALS_MS[kind];
      if (delay_ms >= TOTAL_TIMEOUT_MS) return undefined;

      await sleep(delay_ms);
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
