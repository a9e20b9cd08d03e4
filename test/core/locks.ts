import type { NewEvent, PersonLock } from '../../core/events/events.ts';
import { listActiveLocks } from '../../core/ledger/person-locks.ts';
import { OperationStreams } from './messages-world.ts';

const STREAM = 'lock#us-west-2#shop';

export const set = (by: string, reason: string): NewEvent => ({
  type: 'lock-set',
  by,
  data: { reason, command: reason },
});

/** The locks that stand after these events, a minute apart. */
export function locked(...events: readonly NewEvent[]): readonly PersonLock[] {
  const streams = new OperationStreams();
  for (const event of events) streams.pass(60).append(STREAM, event);
  return listActiveLocks(streams.events(STREAM));
}
