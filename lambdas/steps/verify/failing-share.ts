import { COUNTED_CHECKS, formatChecks } from '../../../core/plan/checks.ts';

const ROUNDS = 2;
/** Where 30 % fail, 19 of 20 pass once in 150 tries, and `verify` tries again and again. */
const ROUNDS_AFTER_FAILURE = 4;
/** One failure is noise. */
const MAX_FAILURES = 1;

/**
 * Returns the fault of a region that fails a share of its requests. A few checks in a row pass there sooner or later.
 * `check` sends one request, and resolves to its fault.
 */
export async function findFailingShare(check: () => Promise<string | undefined>): Promise<string | undefined> {
  const results: (string | undefined)[] = [];
  for (let round = 0; round < ROUNDS_AFTER_FAILURE; round += 1) {
    results.push(...(await Promise.all(Array.from({ length: COUNTED_CHECKS }, check))));
    const faults = results.filter((fault) => fault !== undefined);
    if (faults.length > MAX_FAILURES)
      return `${formatChecks({ ok: results.length - faults.length, of: results.length })}: ${faults[0]}`;
    if (faults.length === 0 && round + 1 === ROUNDS) break;
  }
  return undefined;
}
