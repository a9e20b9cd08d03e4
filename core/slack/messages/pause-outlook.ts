import { getPauseDeadline } from '../../approvals/gate.ts';
import { assertNever } from '../../base/refusals.ts';
import { getStepRules } from '../../base/step-rules.ts';
import type { StepState } from '../../operation/folds/steps.ts';
import type { Operation } from '../../operation/operation.ts';
import { isAbortOpen } from '../../operation/stall.ts';
import { isMoveFromHome } from '../../plan/plan.ts';
import { getPauseOutlook, isMoving } from '../../runner/resume.ts';
import { findRelapse } from '../../steps/diagnosis/relapse.ts';
import { formatSlackDateTime, formatSlackTime } from '../../wording/text.ts';

/** A shorter backoff is over before people have read the question. */
const MIN_SHOWN_BACKOFF_MS = 120_000;

/**
 * Returns the sentences that say what a paused step does if no one answers, each with a leading space. The short form
 * is for a message that would otherwise push its buttons off the screen.
 */
export function formatPauseOutlook(operation: Operation, state: StepState, isShort = false): string {
  const { activity, application, plan } = operation;
  const { pause } = state;
  const deadlineText = formatPauseDeadline(operation, state);
  // The other causes have their own ends, which their reasons name.
  const hasOwnEnd = pause?.cause !== undefined && pause.endsWith === undefined;
  const continuesAtDeadline = getStepRules(state.step).pauseTimeout_minutes !== undefined;
  if (pause === undefined || hasOwnEnd || continuesAtDeadline || !isMoving(operation)) return deadlineText;

  const now_ms = Date.parse(activity?.lastEventAt ?? pause.at);
  const outlook = getPauseOutlook(operation, state, now_ms);
  const lockCommand = `\`/dr lock ${application} REASON\``;
  const prevention = isShort
    ? `${isAbortOpen(operation) ? 'Abort' : '`/dr lock`'} prevents that.`
    : `To prevent that, ${isAbortOpen(operation) ? 'press Abort or ' : ''}type ${lockCommand}.`;
  const formatCondition = (condition: string): string =>
    ` Muster retries by itself only if ${condition}. ${prevention}${isShort ? '' : deadlineText}`;
  const formatRefusal = (why?: string): string =>
    isShort
      ? deadlineText || ' Muster will not retry.'
      : ` Muster will not retry by itself${why === undefined ? '' : `, because ${why}`}.${deadlineText}`;

  switch (outlook.objection) {
    case undefined: {
      const { from_ms, until_ms } = outlook;
      const fromText = from_ms - now_ms > MIN_SHOWN_BACKOFF_MS ? ` from ${formatTime(from_ms)}` : '';
      const untilText = until_ms === undefined ? '' : ` until ${formatTime(until_ms)}`;
      const period = `${fromText}${untilText}`;
      // After a relapse, the cause is the outage, whose end would not let the move go on.
      return isShort || findRelapse(operation, state)?.isGateClear
        ? ` Muster may go on by itself${period}. ${prevention}`
        : ` If the cause goes away, Muster goes on by itself${period && ` (${period.trim()})`}. ${prevention}`;
    }
    case 'no-outage':
      return formatCondition('it sees users down');
    case 'home-back':
      return formatCondition(`${plan.from} is lost again`);
    case 'approval-old':
      // The gate never holds a move while home is lost (core/operation/folds/pauses.ts).
      return pause.cause === 'gate' && isMoveFromHome(plan)
        ? formatCondition(`${plan.from} is lost`)
        : formatRefusal('the approval is too old');
    case 'locked':
      return formatRefusal(`${application} was locked`);
    case 'needs-person':
      return formatRefusal();
    default:
      return assertNever(outlook);
  }
}

const formatTime = (time_ms: number): string => formatSlackTime(new Date(time_ms).toISOString());

/** Returns '' if the pause has no deadline, which is usual after the point of no return. */
function formatPauseDeadline(operation: Operation, state: StepState): string {
  const deadline = getPauseDeadline(operation, state);
  if (deadline === undefined) return '';

  const { decideWithin_s, pauseTimeout_minutes } = getStepRules(state.step);
  return pauseTimeout_minutes === undefined
    ? ` Decide by ${(decideWithin_s === undefined ? formatSlackTime : formatSlackDateTime)(deadline)}, or the operation ends.`
    : ` Without a decision, Muster continues at ${formatSlackTime(deadline)}.`;
}
