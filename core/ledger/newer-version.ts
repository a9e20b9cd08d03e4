import { findKindTraits } from '../base/kinds.ts';
import { EVENT_VERSION, type LedgerEvent } from '../events/events.ts';
import { foldOperation, type Operation } from '../operation/operation.ts';

type Events = readonly LedgerEvent[];

/** Returns an error message if an event was written by a newer Muster, which happens after a downgrade. */
export const findNewerVersionProblem = (events: Events): string | undefined => {
  const newerEvent = events.find(({ v }) => v > EVENT_VERSION);
  return (
    newerEvent &&
    `the ledger stream ${newerEvent.stream} contains an event of version ${newerEvent.v}, and this Muster knows ${EVENT_VERSION}: deploy the newer Muster again`
  );
};

/**
 * Like `foldOperation`, but handles events from a newer Muster, whose meaning is unknown. Returns an error if an
 * operation with such an event is still open or may have moved the application. Any other such operation is harmless,
 * and is folded on a best-effort basis.
 */
export function foldOperationIfSupported(
  id: string,
  events: Events,
  votes: Events,
  aborts: Events,
): Operation | undefined | Error {
  const problem = findNewerVersionProblem([...events, ...votes, ...aborts]);
  if (problem === undefined || events[0]?.type !== 'operation-drafted') return foldOperation(id, events, votes, aborts);
  const endEvent = events.find((event) => event.type === 'operation-ended');
  if (endEvent === undefined || mayHaveMoved(id, events, aborts)) return new Error(problem);
  try {
    return foldOperation(id, events, votes, aborts);
  } catch {
    return undefined;
  }
}

function mayHaveMoved(id: string, events: Events, aborts: Events): boolean {
  return (
    (findKindTraits(id)?.changeOutcome ?? 'kept') === 'kept' &&
    (aborts.some(({ type }) => type === 'no-return') ||
      events.some(
        (event) =>
          (event.type === 'operation-ended' && event.data.outcome === 'succeeded') ||
          (event.type === 'step-acting' && event.data.step === 'switch-traffic'),
      ))
  );
}
