import { isHomeLost } from './folds/lost-region.ts';
import type { Operation } from './operation.ts';
import { hasOnlyFailedCalls } from './stall.ts';
import { secondsSince } from './waiting.ts';

/** About a minute each for the return, for noticing its end, for a second check, and for DNS and CloudWatch to follow. */
const BRIEF_RETURN_S = 240;

/** Returns whether a lost home has answered during a failing call, too recently to tell whether it will stay. */
export function hasHomeJustReturned(operation: Operation, now_ms: number): boolean {
  const { facts, home } = operation;
  if (facts.verdict !== 'lost' || !hasOnlyFailedCalls(operation)) return false;

  const returnedAt = home.states.find(({ at, state }) => at > facts.observedAt && state !== 'lost')?.at;
  return returnedAt !== undefined && secondsSince(returnedAt, now_ms) < BRIEF_RETURN_S;
}

/** Returns since when a home that has answered is lost again, or undefined if it is not. */
export function findHomeLostAgainAt(operation: Operation): string | undefined {
  const { answeredAt, states } = operation.home;
  const last = states.at(-1);
  return isHomeLost(operation) && last?.state === 'lost' && last.at > (answeredAt ?? '~') ? last.at : undefined;
}
