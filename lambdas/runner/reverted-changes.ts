import type { Act } from '../../core/aws/acts.ts';
import type { StepId } from '../../core/base/step-rules.ts';
import { describeUndoneChange } from '../../core/operation/reverted-changes.ts';
import { ASK_AFTER_STALL_S } from '../../core/operation/stall.ts';
import type { StepResult } from '../../core/runner/protocol.ts';
import { mustShowChange, rememberAccepted } from './accepted-changes.ts';
import { type Attempt, isBestEffort, pauseOrEndUnconfirmed } from './attempt.ts';
import type { StepChange, StepContext } from './step.ts';
import { recordStepNote } from './step-events.ts';

/**
 * Returns a key for the phase in which a reverted change is blamed on another tool. The key changes whenever Muster
 * itself reverses a desired count: when it restores home, or restarts the target's tasks after setting `switches`.
 */
function getScope(step: StepId, { operation: { id, home, notes }, state }: StepContext, act: Act): string {
  const switchSeenAt =
    act.kind === 'set-capacity' &&
    step === 'set-switches' &&
    notes.findLast(({ note }) => note.kind === 'switch-seen')?.at;
  // After a pause for another fault, allow one more try. A broken driver may have accepted a count without setting it.
  const hasOtherFault = act.kind === 'set-capacity' && state?.pause !== undefined && !state.pause.isSetBack;
  return [id, step, home.openedAt, home.reopenedAt, switchSeenAt, hasOtherFault].join();
}

export const rememberStepChange = (step: StepId, context: StepContext, act: Act, now_ms: number): void =>
  rememberAccepted(getScope(step, context, act), act, now_ms);

/**
 * Notifies people if a change that AWS accepted earlier has been reverted. The step keeps retrying. Returns a result
 * only if the step now waits for a human decision.
 */
export async function reportSetBack(
  attempt: Attempt,
  context: StepContext,
  changes: readonly StepChange[],
): Promise<StepResult | undefined> {
  const { id } = attempt.step.definition;
  const { elapsed_s, now_ms, operation, state } = context;
  const [says] = changes
    .filter(({ act, mayBeCapped }) => !mayBeCapped && mustShowChange(getScope(id, context, act), act, now_ms))
    .flatMap((change) => describeUndoneChange(change, operation) ?? []);
  if (says === undefined || state?.pause?.isSetBack) return undefined;
  if (isBestEffort(attempt)) {
    await recordStepNote(attempt.deps, operation, id, { kind: 'set-back', subject: id, says });
    return undefined;
  }
  if (state?.resumedAt !== undefined && elapsed_s < ASK_AFTER_STALL_S) return undefined;
  return pauseOrEndUnconfirmed(attempt, says, { isStalled: true, isSetBack: true });
}
