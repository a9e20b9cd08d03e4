import { startWaitBudget, withWaitBudget } from '../base/wait-budget.ts';
import type { Attempt } from './attempt.ts';
import type { StepDependencies } from './dependencies.ts';
import { tryRecordObservedWriterMove } from './no-return.ts';
import type { Decision, StepContext } from './step.ts';
import { appendUnlessEnded, requireOperation } from './step-events.ts';

export interface StepEvaluation {
  readonly decision: Decision;
  /** True if events were written, so that this attempt's copy of the operation is stale. */
  readonly hasWrittenEvents: boolean;
  readonly observation: unknown;
}

/**
 * Runs the step's `observe` and `decide`. New findings are recorded before the step acts on them. A moved writer is
 * recorded in the `abort` stream, to decide whether it or an abort came first. `pendingStart` settles when the step's
 * start is in the ledger.
 */
export async function observeAndDecide(
  { step, deps, operation, previousObservation }: Attempt,
  context: StepContext,
  pendingStart?: Promise<void>,
): Promise<StepEvaluation> {
  const [observation] = await Promise.all([
    awaitWithinObserveLimit(step.observe(context, previousObservation), deps),
    pendingStart,
  ]);
  const events = step.listEventsToRecord?.(observation, context) ?? [];
  for (const event of events) await appendUnlessEnded(deps, operation, event);
  if (events.length > 0) {
    const reloaded = await requireOperation(deps, operation.id);
    if (!(await tryRecordObservedWriterMove(deps, reloaded, step.definition.id)))
      return { decision: { do: 'stop' }, hasWrittenEvents: true, observation };
  }
  return { decision: step.decide(observation, context), hasWrittenEvents: events.length > 0, observation };
}

/** Rejects a slow observation before the Lambda timeout, so that the step can report it and apply its time limit. */
async function awaitWithinObserveLimit(
  observation: Promise<unknown>,
  { getNow_ms, observeUntil_ms }: StepDependencies,
): Promise<unknown> {
  if (observeUntil_ms === undefined) return observation;
  const wrappedObservation = observation.then((value) => ({ value }));
  const result = await withWaitBudget(
    startWaitBudget(Math.max(0, observeUntil_ms - getNow_ms())),
    wrappedObservation,
    undefined,
  );
  if (result === undefined) throw new Error('AWS answers too slowly to check it');
  return result.value;
}
