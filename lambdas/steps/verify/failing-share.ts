import { COUNTED_CHECKS, formatChecks } from '../../../core/plan/health/checks.ts';

const ROUNDS = 2;
/**
 * Use more rounds after a failure. If 30 % of requests fail, 19 of 20 still pass once in 150 tries, and `verify` tries
 * many times.
 */
const ROUNDS_AFTER_FAILURE = 4;
/** A single failed request is tolerated as noise. */
const MAX_FAILURES = 1;

/**
 * Detects a region that fails some of its requests, where a short series of checks would eventually pass by chance.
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
