import { findKindTraits } from '../base/kinds.ts';
import { EVENT_VERSION, type LedgerEvent } from './ledger.ts';
import { foldOperation, type Operation } from './operation.ts';

type Events = readonly LedgerEvent[];

/** Returns what to tell people if a newer Muster wrote an event before it was rolled back. */
export const findNewerVersionProblem = (events: Events): string | undefined => {
  const newerEvent = events.find(({ v }) => v > EVENT_VERSION);
  return (
    newerEvent &&
    `the ledger stream ${newerEvent.stream} holds an event of version ${newerEvent.v}, and this Muster knows ${EVENT_VERSION}: deploy the newer Muster again`
  );
};

/**
 * Folds an operation like `foldOperation`. Events of a newer version may mean anything. So an operation with one is an
 * error if it is open, or if it may have moved the application. Other operations are over and block nothing.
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
