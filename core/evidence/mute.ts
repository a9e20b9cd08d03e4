import type { LedgerEvent } from '../events/events.ts';
import type { Operation } from '../operation/operation.ts';
import { isMove } from '../plan/plan.ts';

/** Stops the watch's pages and mentions for an application's outages. It holds no deployment and no move. */
export interface Mute {
  readonly by: string;
  readonly at: string;
  readonly until: string;
  readonly reason: string;
}

declare module '../events/events.ts' {
  interface EventData {
    /** In the lock# stream. It replaces any earlier mute. `command` identifies a command that is delivered twice. */
    'mute-set': { readonly until: string; readonly reason: string; readonly command: string };
    'mute-lifted': { readonly reason: string; readonly command: string };
  }
}

/** Returns the mute in force, from the events of lock# and the application's recent operations. */
export function findActiveMute(
  lockEvents: readonly LedgerEvent[],
  operations: readonly Operation[],
  now: string,
): Mute | undefined {
  const event = lockEvents.findLast(({ type }) => type === 'mute-set' || type === 'mute-lifted');
  if (event?.type !== 'mute-set' || event.data.until <= now) return undefined;
  const { by, at, data } = event;
  if (operations.some((operation) => hasMovedSince(operation, at))) return undefined;
  return { by, at, until: data.until, reason: data.reason };
}

function hasMovedSince({ ended, noReturn, plan }: Operation, since: string): boolean {
  const movedAt = ended?.outcome === 'succeeded' ? ended.at : noReturn?.at;
  return (isMove(plan) || plan.rotation !== undefined) && movedAt !== undefined && movedAt >= since;
}
