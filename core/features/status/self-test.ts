import { secondsBetween } from '../../engine/format/text.ts';
import type { Operation } from '../../engine/operation.ts';
import { SELF_TEST_OVERDUE_HOURS } from '../self-test/self-test.ts';
import type { SelfTestStatus } from './data.ts';

/** Returns the status if Muster could not read the self-tests. */
export const unknownSelfTest = (why: string): SelfTestStatus => ({
  state: 'unknown',
  at: null,
  passedAt: null,
  why,
  commandAt: null,
});

/**
 * Returns what the newest self-tests say. `recent` is newest first. `commandAt` is the time of the last slash command,
 * which no self-test can replace. Pure.
 */
export function buildSelfTestStatus(
  recent: readonly Operation[],
  now: string,
  commandAt: string | null,
): SelfTestStatus {
  const lastEnd = recent.find((operation) => operation.ended !== undefined)?.ended;
  const passedAt = recent.find((operation) => operation.ended?.outcome === 'succeeded')?.ended?.at ?? null;
  if (lastEnd === undefined) {
    return { state: recent.length === 0 ? 'never' : 'running', at: null, passedAt, why: null, commandAt };
  }
  const { at } = lastEnd;
  if (lastEnd.outcome !== 'succeeded') return { state: 'failed', at, passedAt, why: lastEnd.why, commandAt };
  const isOverdue = secondsBetween(at, now) / 3600 > SELF_TEST_OVERDUE_HOURS;
  return { state: isOverdue ? 'overdue' : 'passed', at, passedAt, why: null, commandAt };
}
