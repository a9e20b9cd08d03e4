import { type Act, isSameAct } from '../../../core/aws/acts.ts';
import { countNoReturnEntries, foldAbort } from '../../../core/engine/abort.ts';
import { type EventData, toEvents } from '../../../core/engine/ledger.ts';
import { findObservedNoReturn } from '../../../core/engine/no-return.ts';
import type { Operation } from '../../../core/engine/operation.ts';
import type { StepId } from '../../../core/engine/steps.ts';
import type { StepDependencies } from './dependencies.ts';
import { appendUnlessEnded, requireOperation } from './step-events.ts';

type NoReturnCause = EventData['no-return']['how'];

/**
 * Returns whether the operation may pass a point of no return. Called before an irreversible call, before a step relies
 * on a writer that is already there, and before the end. True means that no abort has come, and that Muster accepts
 * none from here on. False means that an abort or the end came first.
 */
export async function tryPassNoReturn(
  deps: StepDependencies,
  operation: Operation,
  step: StepId,
  act: Act,
  cause: NoReturnCause,
  { isFirstTry = false }: { readonly isFirstTry?: boolean } = {},
): Promise<boolean> {
  const { ledger } = deps;
  const { records } = await ledger.append(ledger.abort(operation.id), (abortRecords) => {
    const events = toEvents(abortRecords);
    const { isOperationEnding, abort } = foldAbort(events);
    // A second try takes a place too. The first may still run in another invocation, which must not withdraw both when
    // AWS refuses its own call. A third place would say nothing new.
    const isRecorded =
      cause === 'ended' ? isOperationEnding : countNoReturnEntries(events, act) >= (cause === 'called' ? 2 : 1);
    // A first try always takes a place of its own, even if another invocation's call has one. The invocation that
    // withdraws its call then finds this place.
    if (abort !== undefined || isBarredByEnd(cause, isOperationEnding) || (isRecorded && !isFirstTry)) return undefined;
    return { type: 'no-return', by: `step:${step}`, data: { step, act, how: cause } };
  });
  const { abort, isOperationEnding } = foldAbort(toEvents(records));
  return abort === undefined && !isBarredByEnd(cause, isOperationEnding);
}

/** After the end of the operation, an invocation that still runs calls nothing. */
const isBarredByEnd = (cause: NoReturnCause, isOperationEnding: boolean): boolean =>
  cause !== 'ended' && isOperationEnding;

/**
 * Withdraws a call that certainly had no effect from the order of abort and point of no return. An abort is possible
 * again, unless another entry stands. This is written before the step's own events.
 */
export async function withdrawNoReturn(
  deps: StepDependencies,
  operation: Operation,
  step: StepId,
  act: Act,
  why: string,
): Promise<void> {
  const { ledger } = deps;
  await ledger.append(ledger.abort(operation.id), (abortRecords) =>
    foldAbort(toEvents(abortRecords)).standingNoReturns.some((entry) => isSameAct(entry.act, act))
      ? { type: 'no-return-withdrawn', by: `step:${step}`, data: { step, act, why } }
      : undefined,
  );
}

/**
 * Withdraws a tried call that changed nothing. The step then counts as not having acted, and an abort is possible
 * again.
 */
export async function withdrawIneffectiveCall(
  deps: StepDependencies,
  operation: Operation,
  step: StepId,
  act: Act,
  why: string,
): Promise<void> {
  await withdrawNoReturn(deps, operation, step, act, why);
  await appendUnlessEnded(deps, operation, {
    type: 'step-refused',
    by: `step:${step}`,
    data: { step, act, error: why },
  });
}

/**
 * Withdraws a call that AWS refused. Returns whether it no longer prevents an abort. Only the refusal of a sole try is
 * certain. If the step runs twice at the same time, AWS may have accepted the other call and refused this one because
 * of it. The other call has its own entry, or its own place if it read this call's entry.
 */
export async function withdrawRefusedCall(
  deps: StepDependencies,
  operation: Operation,
  step: StepId,
  act: Act,
  why: string,
  { isFirstTry }: { readonly isFirstTry: boolean },
): Promise<boolean> {
  const { ledger } = deps;
  let isSoleTry = true;
  await ledger.append(ledger.abort(operation.id), async (abortRecords) => {
    const reloaded = await requireOperation(deps, operation.id);
    const noReturnCount = countNoReturnEntries(toEvents(abortRecords), act);
    const tryCount = (reloaded.steps.get(step)?.acts ?? []).filter((entry) => isSameAct(entry.act, act)).length;
    isSoleTry = tryCount <= 1 && (!isFirstTry || noReturnCount <= 1);
    return isSoleTry && noReturnCount > 0
      ? { type: 'no-return-withdrawn', by: `step:${step}`, data: { step, act, why } }
      : undefined;
  });
  return isSoleTry;
}

/**
 * Treats a writer that another tool moved as a point of no return. It takes its place in the order when a step first
 * relies on it, and loses the place when the writer moves elsewhere. Returns false if an abort came first.
 */
export async function tryRecordObservedWriterMove(
  deps: StepDependencies,
  operation: Operation,
  step: StepId,
): Promise<boolean> {
  if (operation.abort !== undefined) return false;
  const currentMove = findObservedNoReturn(operation);
  const recordedMove = operation.standingNoReturns.find(({ how }) => how === 'seen');
  if (currentMove !== undefined && operation.standingNoReturns.length === 0) {
    return tryPassNoReturn(deps, operation, step, currentMove.act, 'seen');
  }
  if (currentMove === undefined && recordedMove !== undefined) {
    await withdrawNoReturn(deps, operation, step, recordedMove.act, 'the writer is not there any more');
  }
  return true;
}

/**
 * Returns whether AWS accepted one of these calls and no step has withdrawn it. Reads the ledger again, because the
 * round may have begun earlier.
 */
export async function wasAnyCallAccepted(
  deps: StepDependencies,
  { id }: Operation,
  step: StepId,
  calls: readonly Act[],
): Promise<boolean> {
  const acts = (await requireOperation(deps, id)).steps.get(step)?.acts ?? [];
  return acts.some(({ act, acceptedAt }) => acceptedAt !== undefined && calls.some((call) => isSameAct(call, act)));
}
