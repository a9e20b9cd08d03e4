import { COUNTED_CHECKS, formatChecks } from '../../../core/plan/checks.ts';

const ROUNDS = 2;
/** One failure is noise. */
const MAX_FAILURES = 1;

/**
 * Returns the fault of a region that fails a share of its requests. A few checks in a row pass there sooner or later.
 * `check` sends one request, and resolves to its fault.
 */
export async function findFailingShare(check: () => Promise<string | undefined>): Promise<string | undefined> {
  const results: (string | undefined)[] = [];
  for (let round = 0; round < ROUNDS; round += 1) {
    results.push(...(await Promise.all(Array.from({ length: COUNTED_CHECKS }, check))));
    const faults = results.filter((fault) => fault !== undefined);
    if (faults.length > MAX_FAILURES)
      return `${formatChecks({ ok: results.length - faults.length, of: results.length })}: ${faults[0]}`;
  }
  return undefined;
}
