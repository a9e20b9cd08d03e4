import type { FailedRead } from '../../core/events/events.ts';
import { ASK_AFTER_STALL_S } from '../../core/operation/stall.ts';
import { secondsSince } from '../../core/operation/waiting.ts';
import { getRunMode } from '../../core/plan/live-drill.ts';
import { MIN_PROGRESS_INTERVAL_S } from '../../core/runner/pace.ts';
import type { StepResult } from '../../core/runner/protocol.ts';
import { type Attempt, findAccessBlocker, isBestEffort, pauseOrEndUnconfirmed } from './attempt.ts';
import { formatElapsed, isOutOfTime } from './patience.ts';
import { getNextPollDelay_s } from './perform.ts';
import { recordProgress, recordProgressIfDue } from './progress.ts';
import type { Decision, StepContext } from './step.ts';
import { pauseStep, repeatIn } from './step-events.ts';

/** The ledger shows a refusal up to one progress interval after it began. */
const ASK_AFTER_SHOWN_S = ASK_AFTER_STALL_S - MIN_PROGRESS_INTERVAL_S;

/**
 * Handles an attempt that a refused read blocks: shows the refusal, and stalls if it lasts. A best-effort step still
 * ends at its time limit. `decision` is undefined if the observation threw.
 */
export async function awaitBlockedRead(
  attempt: Attempt,
  context: StepContext,
  failedRead: FailedRead,
  decision?: Decision,
): Promise<StepResult> {
  const { step, deps, operation, now_ms } = attempt;
  const { app, elapsed_s, state } = context;
  const accessBlocker = findAccessBlocker(attempt, app);
  if (accessBlocker !== undefined) return pauseOrEndUnconfirmed(attempt, accessBlocker);

  const { call, says } = failedRead;
  const ownPause = decision?.do === 'pause' ? decision : undefined;
  const hasTimeLimit = decision?.do !== 'wait' || !decision.ignoresTimeLimit;
  const isAtLimit = ownPause !== undefined || (hasTimeLimit && isOutOfTime(attempt, context));
  if (isAtLimit && isBestEffort(attempt)) {
    const why = decision?.do === 'wait' ? decision.why : says;
    return pauseOrEndUnconfirmed(attempt, ownPause?.why ?? `not finished after ${formatElapsed(context)}: ${why}`);
  }

  const hasLasted = elapsed_s >= ASK_AFTER_STALL_S && secondsSince(state?.blockedAt, now_ms) >= ASK_AFTER_SHOWN_S;
  const mayAsk = !step.isShortcut && getRunMode(operation.plan) !== 'rehearsal';
  const { pause, progress } = state ?? {};
  // Ask again if the step now offers Skip, or if another read has taken the place of the one in the question.
  const isDue =
    pause?.refusedCall === undefined
      ? isAtLimit || (hasLasted && mayAsk)
      : (ownPause?.options?.canSkip && !pause.canSkip) ||
        (pause.refusedCall !== call &&
          progress?.failedRead?.call === call &&
          secondsSince(progress.at, now_ms) >= ASK_AFTER_SHOWN_S);
  if (isDue) {
    const options = { ...ownPause?.options, isStalled: true, refusedCall: call } as const;
    return pauseStep(deps, operation, step.definition.id, says, now_ms, options);
  }

  await recordProgressIfDue(attempt, context, { says, isStalled: true, failedRead });
  return repeatIn(getNextPollDelay_s(context));
}

/** Records that no refused read blocks the step any more, which also closes the question about it. */
export function recordReadUnblocked(
  attempt: Attempt,
  { state }: StepContext,
  denial: FailedRead | undefined,
): Promise<void> {
  const blockedCall = state?.pause?.refusedCall ?? state?.progress?.failedRead?.call;
  return recordProgress(
    attempt,
    denial !== undefined && denial.call === blockedCall
      ? { says: `the step continues without ${blockedCall}`, failedRead: denial }
      : { says: `the step no longer waits for ${blockedCall}` },
  );
}
