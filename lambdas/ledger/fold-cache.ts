import type { LedgerEvent } from '../../core/events/events.ts';
import { foldOperationIfSupported } from '../../core/ledger/newer-version.ts';
import type { Operation } from '../../core/operation/operation.ts';

type Events = readonly LedgerEvent[];

interface Fold {
  readonly id: string;
  readonly streams: readonly Events[];
  readonly result: Operation | undefined | Error;
}

/**
 * The state that was last computed from each operation's events. The key is the first event, so the entry is freed with
 * the cached stream (stream-cache.ts).
 */
const lastFolds = new WeakMap<LedgerEvent, Fold>();

const areSame = (events: Events, others: Events = []): boolean =>
  events.length === others.length && events.every((event, index) => event === others[index]);

/** Builds an operation's state from its events. Reuses the last result if they are unchanged, as in most polls. */
export function foldUnlessUnchanged(
  id: string,
  ...streams: [events: Events, votes: Events, aborts: Events]
): Fold['result'] {
  const [[firstEvent]] = streams;
  const last = firstEvent && lastFolds.get(firstEvent);
  if (last?.id === id && streams.every((events, index) => areSame(events, last.streams[index]))) return last.result;
  const result = foldOperationIfSupported(id, ...streams);
  if (firstEvent !== undefined) lastFolds.set(firstEvent, { id, streams, result });
  return result;
}
