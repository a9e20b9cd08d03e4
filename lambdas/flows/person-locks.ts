import {
  type EventData,
  type LedgerRecord,
  type LockOverride,
  type NewEvent,
  type PersonLock,
  toEvents,
} from '../../core/events/events.ts';
import { listActiveLocks } from '../../core/ledger/person-locks.ts';
import type { Ledger } from '../ledger/ledger.ts';
import { readLiveRecords } from '../ledger/live-records.ts';

export const loadActiveLocks = async (ledger: Ledger, application: string): Promise<readonly PersonLock[]> =>
  listActiveLocks(toEvents(await readLiveRecords(ledger, ledger.lock(application))));

/** A requester's override of `/dr lock`. It covers the locks that the requester saw, up to sequence number `seq`. */
export interface LockOverrideInput {
  readonly seq: number;
  readonly reason: string;
}

type LockPassResult =
  | { readonly kind: 'passed'; readonly override: LockOverride | null }
  /** The requester has not seen these locks yet, or one of them is new. */
  | { readonly kind: 'unread'; readonly locks: readonly PersonLock[] }
  | { readonly kind: 'no-reason' };

/**
 * Checks an operation against the locks set with `/dr lock`, and records that it passed. Locks and passes share one
 * stream, so their order is unambiguous. An earlier lock needs an override reason, and a later lock does not stop the
 * operation. A repeated call returns the first result while that is among the newest events, and else checks again.
 */
export async function passPersonLocks(
  ledger: Ledger,
  { id, application }: { readonly id: string; readonly application: string },
  by: string,
  input: LockOverrideInput | undefined,
): Promise<LockPassResult> {
  let result: LockPassResult = { kind: 'passed', override: null };
  const decide = (records: readonly LedgerRecord[]): NewEvent | undefined => {
    const events = toEvents(records);
    const earlierPass = events.find((event) => event.type === 'lock-passed' && event.data.operation === id);
    if (earlierPass?.type === 'lock-passed') {
      result = { kind: 'passed', override: earlierPass.data.override };
      return undefined;
    }
    result = checkOverride(listActiveLocks(events), input);
    if (result.kind !== 'passed') return undefined;
    const data: EventData['lock-passed'] = { operation: id, override: result.override };
    return { type: 'lock-passed', by, data };
  };
  const stream = ledger.lock(application);
  await ledger.append(stream, decide, () => readLiveRecords(ledger, stream));
  return result;
}

function checkOverride(locks: readonly PersonLock[], input: LockOverrideInput | undefined): LockPassResult {
  if (locks.length === 0) return { kind: 'passed', override: null };
  if (input === undefined || locks.some(({ seq }) => seq > input.seq)) return { kind: 'unread', locks };
  return input.reason === '' ? { kind: 'no-reason' } : { kind: 'passed', override: { locks, reason: input.reason } };
}
