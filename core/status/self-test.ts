import { SELF_TEST_OVERDUE_HOURS } from '../evidence/verdict/verdict.ts';
import type { Operation } from '../operation/operation.ts';
import { getElapsed_s } from '../wording/text.ts';
import type { SelfTestStatus } from './data.ts';

export const buildUnknownSelfTestStatus = (why: string): SelfTestStatus => ({
  state: 'unknown',
  at: null,
  passedAt: null,
  why,
  commandAt: null,
});

/**
 * Summarises the recent self-tests, given newest first. `commandAt` is the time of the last slash command. It is
 * included because a self-test cannot check that Slack delivers commands. Pure.
 */
export function buildSelfTestStatus(
  recentSelfTests: readonly Operation[],
  now: string,
  commandAt: string | null,
): SelfTestStatus {
  const lastEnd = recentSelfTests.find((operation) => operation.ended !== undefined)?.ended;
  const passedAt = recentSelfTests.find((operation) => operation.ended?.outcome === 'succeeded')?.ended?.at ?? null;
  if (lastEnd === undefined) {
    return { state: recentSelfTests.length === 0 ? 'never' : 'running', at: null, passedAt, why: null, commandAt };
  }
  const { at } = lastEnd;
  if (lastEnd.outcome !== 'succeeded') return { state: 'failed', at, passedAt, why: lastEnd.why, commandAt };
  const isOverdue = getElapsed_s(at, now) / 3600 > SELF_TEST_OVERDUE_HOURS;
  return { state: isOverdue ? 'overdue' : 'passed', at, passedAt, why: null, commandAt };
}
