import { isAskingAboutStall } from '../../core/operation/stall.ts';
import { findWithheldReason } from '../../core/operation/withheld.ts';
import { getRunMode } from '../../core/plan/live-drill.ts';
import { listHolds } from '../../core/runner/holds.ts';
import type { StepResult } from '../../core/runner/protocol.ts';
import type { Attempt } from './attempt.ts';
import { withdrawNoReturn } from './no-return.ts';
import { replanAndAsk } from './round.ts';
import type { StepContext } from './step.ts';
import { appendUnlessEnded, finishStep, pauseStep, repeatIn } from './step-events.ts';

export const HOLD_WAIT_RESULT = repeatIn(5);

/** Applies the first hold, a condition that makes the step wait, pause, replan or end. Undefined if none applies. */
export async function applyHold(
  { step, deps, operation, now_ms }: Attempt,
  context: StepContext,
  pendingStart?: Promise<void>,
): Promise<StepResult | undefined> {
  const { id, runsWithoutApproval } = step.definition;
  const withheldReason = findWithheldReason(operation, deps.config);
  if (withheldReason !== undefined) {
    await pendingStart;
    // A drill's steps and the prewarm end as unconfirmed. Other steps pause, because a move must not skip them.
    if (getRunMode(operation.plan) === 'rehearsal' || (runsWithoutApproval && step.definition.isRolledBack))
      return finishStep(deps, operation, id, 'unconfirmed', withheldReason);
    if (context.state?.pause !== undefined && !isAskingAboutStall(context.state)) return HOLD_WAIT_RESULT;

    const byHand =
      operation.noReturn === undefined
        ? 'press Abort'
        : `finish by hand: npx --no-install muster runbook ${operation.application}`;
    const why = `${withheldReason}, so Muster changes nothing more. Deploy the former mode and press Retry, or ${byHand}`;
    return pauseStep(deps, operation, id, why, now_ms);
  }

  const needsOldRegion = step.needsOldRegion?.(operation) === true;
  const mustFinish = step.needsDecisionAtLimit?.(operation) === true;
  const heldStep = { id, runsWithoutApproval, needsOldRegion, mustFinish, state: context.state };
  for (const hold of listHolds(operation, heldStep, now_ms)) {
    await pendingStart;
    if (hold.do === 'end') return finishStep(deps, operation, id, 'unconfirmed', hold.why);
    if (hold.do === 'wait') {
      const data = hold.says && { step: id, says: hold.says };
      if (data) await appendUnlessEnded(deps, operation, { type: 'step-looked', by: `step:${id}`, data });
      return HOLD_WAIT_RESULT;
    }
    if (hold.do === 'pause') {
      // If the writer is back in the source region, mark the irreversible calls as undone, so that people can abort
      // again.
      for (const { act } of hold.flags.isWriterBack ? operation.standingNoReturns : [])
        await withdrawNoReturn(deps, operation, id, act, 'the writer is not there any more');
      return pauseStep(deps, operation, id, hold.why, now_ms, hold.flags);
    }
    const result = await replanAndAsk(step, deps, context, hold.why, operation.plan.from);
    if (result !== undefined) return result;
  }

  // People decide one question at a time.
  const mayAsk = context.state?.pause === undefined && operation.rounds.at(-1)?.decision !== undefined;
  const replanReason = mayAsk ? step.findReplanReason?.(context) : undefined;
  return replanReason === undefined ? undefined : replanAndAsk(step, deps, context, replanReason);
}
