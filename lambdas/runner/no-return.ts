import { hasGivenUpCall } from '../../core/approvals/freshness.ts';
import { type Act, isSameAct } from '../../core/aws/acts.ts';
import type { StepId } from '../../core/base/step-rules.ts';
import { getMoveRules } from '../../core/data/kinds.ts';
import { type EventData, toEvents } from '../../core/events/events.ts';
import { countNoReturnEntries, foldAbort } from '../../core/operation/folds/abort.ts';
import { findObservedNoReturn } from '../../core/operation/folds/no-return.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { hasWriterMoveBegun } from '../../core/operation/stall.ts';
import type { StepDependencies } from './dependencies.ts';
import { appendUnlessEnded, recordStepNote, requireOperation } from './step-events.ts';

type NoReturnCause = EventData['no-return']['how'];

/**
 * Returns whether the operation may pass a point of no return. Called before an irreversible call, before a step relies
 * on a writer that was moved outside Muster, and before the operation ends. True means that there was no abort, and
 * that later aborts are refused. False means that the operation was aborted or ended first.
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
    // Record a retry as a second entry. The first try may still run in another invocation, which must not withdraw both
    // calls if AWS refuses its own. A third entry would add nothing.
    const isRecorded =
      cause === 'ended' ? isOperationEnding : countNoReturnEntries(events, act) >= (cause === 'called' ? 2 : 1);
    // Always record a first try, even if another invocation has recorded the same call. An invocation that wants to
    // withdraw its call then sees this entry.
    if (abort !== undefined || isBarredByEnd(cause, isOperationEnding) || (isRecorded && !isFirstTry)) return undefined;
    return { type: 'no-return', by: `step:${step}`, data: { step, act, how: cause } };
  });
  const { abort, isOperationEnding } = foldAbort(toEvents(records));
  return abort === undefined && !isBarredByEnd(cause, isOperationEnding);
}

/** Once the operation is ending, an invocation that still runs must not pass another point of no return. */
const isBarredByEnd = (cause: NoReturnCause, isOperationEnding: boolean): boolean =>
  cause !== 'ended' && isOperationEnding;

/**
 * Withdraws the point of no return of a call that certainly had no effect. An abort is then possible again, unless the
 * abort stream has another such entry. Call this before writing the step's own events.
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
 * Records that an attempted call had no effect. The step then counts as having changed nothing, and an abort is
 * possible again.
 */
export async function withdrawIneffectiveCall(
  deps: StepDependencies,
  operation: Operation,
  step: StepId,
  act: Act,
  why: string,
): Promise<void> {
  // The note comes first, because the withdrawal may let an abort end the operation.
  const isGivenUp = act.kind === 'move-writer';
  if (isGivenUp) await recordStepNote(deps, operation, step, { kind: 'call-given-up' });

  await withdrawNoReturn(deps, operation, step, act, why);
  await appendUnlessEnded(deps, operation, {
    type: 'step-refused',
    by: `step:${step}`,
    data: { step, act, error: why, ...(isGivenUp && { isGivenUp }) },
  });
}

/**
 * Records that a call that AWS refused had no effect, and returns whether it no longer prevents an abort. A refusal is
 * conclusive only if there was a single try: with two concurrent invocations, AWS may refuse this call because it
 * accepted the other. The other call shows as a second entry in the step's `acts` or in the `abort` stream.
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

/** Voids a pending abort. Otherwise it would take effect much later, if AWS cancelled the move. */
async function recordAbortOvertaken(deps: StepDependencies, operation: Operation, step: StepId): Promise<void> {
  const { ledger } = deps;
  const { appended } = await ledger.append(ledger.abort(operation.id), (records) => {
    const { pendingAbort, standingNoReturns } = foldAbort(toEvents(records));
    const act = standingNoReturns[0]?.act;
    return pendingAbort && act && { type: 'no-return', by: `step:${step}`, data: { step, act, how: 'seen' } };
  });

  if (appended) await recordStepNote(deps, operation, 'promote-database', { kind: 'abort-overtaken' });
}

/** Returns the call that Muster gave up, while RDS shows a move after all. */
const findLateCall = (operation: Operation): { readonly act: Act } | undefined =>
  (operation.database?.movement === 'moving' && hasGivenUpCall(operation) && getMoveRules(operation.plan).call) ||
  undefined;

/**
 * Treats a writer that another tool moved as a point of no return. Records it in the abort stream when a step first
 * relies on it, and withdraws it if the writer moves elsewhere. Returns false if an abort came first.
 */
export async function tryRecordObservedWriterMove(
  deps: StepDependencies,
  operation: Operation,
  step: StepId,
): Promise<boolean> {
  if (operation.abort !== undefined) return false;
  if (operation.pendingAbort && hasWriterMoveBegun(operation)) await recordAbortOvertaken(deps, operation, step);

  const currentMove = findObservedNoReturn(operation) ?? findLateCall(operation);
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
 * Returns whether AWS accepted one of these calls and no step has withdrawn it. Reloads the operation, because the
 * attempt's copy may be stale.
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
