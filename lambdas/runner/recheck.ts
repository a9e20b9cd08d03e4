import { getFirstAskedAt } from '../../core/operation/folds/steps.ts';
import { isAskingAboutStall } from '../../core/operation/stall.ts';
import { getPausedPollInterval_s, secondsSince } from '../../core/operation/waiting.ts';
import { getApprovedApp } from '../../core/plan/terms.ts';
import { GATE_POLL_INTERVAL_S } from '../../core/runner/pace.ts';
import type { StepResult } from '../../core/runner/protocol.ts';
import { isKeptPausedByLock, mayResume } from '../../core/runner/resume.ts';
import { tryCall } from '../base/errors.ts';
import { type Attempt, createStepContext } from './attempt.ts';
import { type AttemptResult, recordIfAbandonedByAws, runAttempt } from './evaluate.ts';
import { applyHold, HOLD_WAIT_RESULT } from './hold.ts';
import { observeAndDecide } from './observe.ts';
import { isPastStepLimit } from './patience.ts';
import { endPause, replacePause, withdrawGatePause } from './paused.ts';
import { tryCloseRound } from './round.ts';
import type { StepContext } from './step.ts';
import { finishStep, pauseStep, repeatIn } from './step-events.ts';
import { findForgery } from './verify-votes.ts';

/** Returns the result that leaves the step paused until its next poll. */
export function stayPaused({ step, operation, now_ms }: Attempt): AttemptResult {
  const state = operation.steps.get(step.definition.id);
  // A resumption does not restart the quick polls, which would use up the execution's history.
  const askedAt = state?.pause && getFirstAskedAt(state, state.pause);
  const interval_s = getPausedPollInterval_s(secondsSince(askedAt, now_ms));
  const isProbing = state?.pause?.cause === 'gate' && mayResume(operation, state, now_ms);
  return { ...repeatIn(isProbing ? Math.max(interval_s, GATE_POLL_INTERVAL_S) : interval_s), isPaused: true };
}

/** Checks a pause that no one has answered. Returns undefined if the step stays paused with the same question. */
export async function recheckPausedStep(attempt: Attempt): Promise<StepResult | undefined> {
  const { step, deps, operation } = attempt;
  const configuredApp = getApprovedApp(operation);
  if (configuredApp === undefined) return undefined;

  // People may have approved another plan meanwhile.
  const description = step.definition.describe(operation.plan, configuredApp);
  if (!description.applies) return finishStep(deps, operation, step.definition.id, 'not-needed', description.why);

  const context = createStepContext(attempt, configuredApp);
  if (isAskingAboutStall(context.state)) {
    const result = await runAttempt({ ...attempt, previousObservation: undefined });
    return result.status === 'again' && result.minInterval_s === undefined ? undefined : result;
  }

  // Only a person may end a pause after an interruption. A region that has just recovered may report stale state.
  if (context.state?.pause?.cause === 'interrupted') return undefined;

  // Call `applyHold` during a pause too, so that a manual failback replaces a question that no longer matters.
  const holdResult = await applyHold(attempt, context);
  if (holdResult !== undefined) return holdResult === HOLD_WAIT_RESULT ? undefined : holdResult;

  return recheckObstacle(attempt, context);
}

/** Ends the pause if its obstacle has gone and `mayResume` allows it. The step acts only on a later poll. */
async function recheckObstacle(attempt: Attempt, context: StepContext): Promise<StepResult | undefined> {
  const { step, deps, operation, now_ms } = attempt;
  const { state } = context;

  const endsWith = state && mayResume(operation, state, now_ms) ? state.pause?.endsWith : undefined;
  if (endsWith === 'function') return endPause(attempt);
  if (endsWith === 'kms') return (await tryCall(findForgery(deps, operation))).ok ? endPause(attempt) : undefined;

  const isAtGate = state?.pause?.cause === 'gate';
  const withdrawal = isAtGate ? await withdrawGatePause(attempt, context) : undefined;
  if (withdrawal !== undefined) return withdrawal;

  const isPausedBeforeLimit = step.delaysUsers?.(operation) === true && !isPastStepLimit(attempt, context);
  const isPolling = !isAtGate && (step.pollsWhilePaused === true || isPausedBeforeLimit);
  const canResume = endsWith === 'observation';
  if (!isPolling && !canResume) return undefined;

  const canFinish = isPolling && !isKeptPausedByLock(operation, state, now_ms);
  // The step is paused anyway, so a failed observation only waits for the next poll.
  return observeWhilePaused(attempt, context, { canFinish, canResume }).catch(() => undefined);
}

/** Observes, and makes no change. With `canFinish`, a step whose goal has been reached ends without a resumption. */
async function observeWhilePaused(
  attempt: Attempt,
  context: StepContext,
  { canFinish, canResume }: { readonly canFinish: boolean; readonly canResume: boolean },
): Promise<StepResult | undefined> {
  const { step, deps, operation, now_ms } = attempt;
  const { id } = step.definition;
  const pause = context.state?.pause;
  const { decision } = await observeAndDecide({ ...attempt, previousObservation: undefined }, context);

  // If the question is obsolete, people get a new one with the present state.
  if (decision.do === 'cancelled' || (decision.do === 'pause' && decision.cancelled !== undefined)) {
    await recordIfAbandonedByAws(attempt, decision);
    // Giving up a call only opens Abort. The reason of the pause still applies.
    if (decision.do === 'cancelled' && decision.isCallUnanswered) return repeatIn(1);

    const why = decision.do === 'pause' ? decision.why : `${decision.why}. Retry goes on with what was approved since`;
    return pauseStep(deps, operation, id, why, now_ms);
  }
  if (decision.do === 'pause' && decision.replacesPause && (pause?.cause === undefined || pause.quietUntil))
    return replacePause(attempt, decision.why, decision.options);
  if (decision.do === 'wait' && decision.closesRound !== undefined)
    await tryCloseRound(deps, operation, decision.closesRound, decision.why);

  if (decision.do === 'done' && canFinish) {
    // A crashed step has used up its time without trying, so it may not give up yet.
    const isUntried = decision.outcome === 'unconfirmed' && pause?.endsWith === 'function';
    if (!isUntried) return finishStep(deps, operation, id, decision.outcome, decision.detail, decision.data);
  }

  // If the step only waits for another one, that step asks about its own obstacle.
  const isBlocked =
    decision.do === 'pause' || (decision.do === 'wait' && !decision.ignoresTimeLimit && !decision.waitsForStep);
  return canResume && !isBlocked ? endPause(attempt) : undefined;
}
