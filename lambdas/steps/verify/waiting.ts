import type { NewEvent } from '../../../core/events/events.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { secondsSince } from '../../../core/operation/waiting.ts';

export type CheckDepth = 'brief' | 'full';

/** An undisturbed move may wait this long, because resolvers still cache a further entrance's old address. */
const USUAL_WAIT_S = 60;
/**
 * These rates allow about 160 requests in five minutes. With the full checks before and after the wait, `verify` then
 * stays within 300.
 */
const COOLDOWN_PER_REQUEST_S = { usualWait: 1, longWait: 2.5 } as const;
/** Retry and Skip take effect only at the next poll. */
const MAX_COOLDOWN_S = 90;

/** Returns whether the main entrance has passed a full check, and every brief one since. */
export const isOnlyWaiting = ({ notes }: Operation): boolean =>
  notes.map(({ note }) => note).findLast((note) => note.kind === 'main-entrance-checked')?.hasPassed === true;

export function listWaitingEvents(hasPassed: boolean, operation: Operation): readonly NewEvent[] {
  if (hasPassed === isOnlyWaiting(operation)) return [];
  const note = { kind: 'main-entrance-checked', hasPassed } as const;
  return [{ type: 'step-noted', by: 'step:verify', data: { step: 'verify', note } }];
}

export const isUsualWait = ({ steps }: Operation, now_ms: number): boolean =>
  secondsSince(steps.get('verify')?.startedAt, now_ms) < USUAL_WAIT_S;

/** Returns 0 until the main entrance has passed, because those polls measure the downtime. */
export function getRequestCooldown_s(requestCount: number, operation: Operation, now_ms: number): number {
  if (!isOnlyWaiting(operation)) return 0;
  const perRequest_s = COOLDOWN_PER_REQUEST_S[isUsualWait(operation, now_ms) ? 'usualWait' : 'longWait'];
  return Math.min(MAX_COOLDOWN_S, Math.ceil(requestCount * perRequest_s));
}
