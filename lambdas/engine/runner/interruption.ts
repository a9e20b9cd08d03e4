import { findUnsettledInterruption, type Interruption } from '../../../core/engine/folds/interruption.ts';
import { formatDuration } from '../../../core/engine/format/text.ts';
import type { StepResult } from '../../../core/engine/protocol.ts';
import { secondsSince } from '../../../core/engine/waiting.ts';
import { formatReverseCommand } from '../../../core/plan/requests.ts';
import type { Attempt } from './attempt.ts';
import { appendUnlessEnded, pauseStep, repeatIn, toIsoTime } from './step-events.ts';

/** The reconciler has had two runs by then. */
const MAX_RECONCILER_WAIT_S = 150;

export const findStepInterruption = ({ step, operation, now_ms }: Attempt): Interruption | undefined =>
  step.definition.runsWithoutApproval ? undefined : findUnsettledInterruption(operation, toIsoTime(now_ms));

/** Returns whether the application may be home, or the reconciler has not told in time. */
export const shouldAskAboutInterruption = ({ endedAt, backHomeEvidence }: Interruption, now_ms: number): boolean =>
  backHomeEvidence !== undefined || secondsSince(endedAt, now_ms) >= MAX_RECONCILER_WAIT_S;

/**
 * Holds a step of a promote that Muster has lost sight of, until the reconciler has observed where the application is.
 * People are asked if it may be home, or if the reconciler does not tell.
 */
export async function holdInterruptedStep(
  { step, deps, operation, now_ms }: Attempt,
  interruption: Interruption,
): Promise<StepResult> {
  const { length_s, endedAt, backHomeEvidence } = interruption;
  const { id } = step.definition;
  const { application, noReturn, plan } = operation;
  const standstillText = `Muster stood still for ${formatDuration(60 * Math.round(length_s / 60))}`;
  if (endedAt === undefined) {
    const data = { step: id, says: `${standstillText}, and checks where ${application} is` };
    await appendUnlessEnded(deps, operation, { type: 'step-looked', by: `step:${id}`, data });
  }
  if (!shouldAskAboutInterruption(interruption, now_ms)) return repeatIn(5);
  const observationText = backHomeEvidence ?? `cannot see where ${application} is`;
  const advice = noReturn === undefined ? 'press Abort' : `type ${formatReverseCommand(plan)}`;
  const why = `${standstillText}, and ${observationText}. If people have brought ${application} back to ${plan.from}, such as with force-home.sh, ${advice}. If no one has, Retry continues the move to ${plan.to}`;
  return pauseStep(deps, operation, id, why, now_ms, { isAfterInterruption: true });
}
