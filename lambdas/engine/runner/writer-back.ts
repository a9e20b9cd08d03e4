import type { StepResult } from '../../../core/engine/protocol.ts';
import { secondsSince } from '../../../core/engine/waiting.ts';
import { formatWriterBackPauseReason, isVerifying, isWriterBackInOldRegion } from '../../../core/engine/writer-back.ts';
import type { Attempt } from './attempt.ts';
import { withdrawNoReturn } from './no-return.ts';
import { finishStep, pauseStep, repeatIn } from './step-events.ts';

/** People may have moved the writer again before they pressed Retry. The reconciler has seen that by then. */
const RECONCILER_WAIT_S = 90;

/**
 * Holds the steps between `promote-database` and `verify` once the reconciler has seen the writer back in the region that
 * was left. They would lead users and workers to a database that takes no writes. An abort is possible from then on.
 * After `verify` the move is made, so the steps end, and the reconciler tells of a move outside Muster.
 * Returns undefined if the step may run, or if people have been asked already.
 */
export async function holdIfWriterIsBack({ step, deps, operation, now_ms }: Attempt): Promise<StepResult | undefined> {
  const { id, runsWithoutApproval } = step.definition;
  // `verify` observes the writer itself.
  if (runsWithoutApproval || id === 'verify' || isVerifying(operation) || !isWriterBackInOldRegion(operation))
    return undefined;
  const state = operation.steps.get(id);
  if (operation.steps.has('verify')) {
    // A step must first end what it has started, such as an experiment.
    if (state?.status === 'running' && step.needsDecisionAtLimit?.(operation) === true) return undefined;
    return finishStep(deps, operation, id, 'unconfirmed', `the writer is in ${operation.plan.from} again`);
  }
  const why = formatWriterBackPauseReason(operation);
  if (state?.status === 'paused' && state.pause?.why === why) return undefined;
  const isJustRetried = state?.resumedAt !== undefined && secondsSince(state.resumedAt, now_ms) < RECONCILER_WAIT_S;
  if (isJustRetried && state.status !== 'paused') return repeatIn(5);
  for (const { act } of operation.standingNoReturns)
    await withdrawNoReturn(deps, operation, id, act, 'the writer is not there any more');
  return pauseStep(deps, operation, id, why, now_ms, { isWriterBack: true });
}
