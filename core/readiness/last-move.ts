import type { Side } from '../base/side.ts';
import type { Operation } from '../operation/operation.ts';
import { secondsSince } from '../operation/waiting.ts';

/** The longest time for which SQS keeps a message (API reference, SetQueueAttributes). */
const WATCHED_AFTER_RETURN_S = 14 * 86_400;

/**
 * Returns the move that may have left messages behind. A return to home counts only while SQS may still have them:
 * later messages in the standby come from drills. Pure.
 */
export function findLastMove(
  holder: Operation | undefined,
  isAway: boolean,
  now_ms: number,
): { id: string; from: Side } | undefined {
  if (isAway) return { id: holder?.id ?? 'by-hand', from: 'home' };
  const returnedAt = holder?.home.fenceLifted?.at ?? holder?.ended?.at;
  if (holder === undefined || secondsSince(returnedAt, now_ms) > WATCHED_AFTER_RETURN_S) return undefined;
  return { id: holder.id, from: 'standby' };
}
