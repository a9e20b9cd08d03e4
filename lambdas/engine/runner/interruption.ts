import { findInterruption_s } from '../../../core/engine/folds/interruption.ts';
import { formatDuration } from '../../../core/engine/format/text.ts';
import type { StepResult } from '../../../core/engine/protocol.ts';
import { formatReverseCommand } from '../../../core/plan/requests.ts';
import type { Attempt } from './attempt.ts';
import { pauseStep, toIsoTime } from './entries.ts';

/**
 * Pauses a step of a promote that stood still for long. People decide, because a region that wakes up may still name
 * itself as the writer. Returns undefined if the step may run.
 */
export async function pauseIfInterrupted<Observation, Action, Data>({
  step: { definition },
  deps,
  operation,
  now_ms,
}: Attempt<Observation, Action, Data>): Promise<StepResult | undefined> {
  const interrupted_s = definition.runsWithoutApproval ? undefined : findInterruption_s(operation, toIsoTime(now_ms));
  if (interrupted_s === undefined) return undefined;
  const { application, noReturn, plan } = operation;
  const wayOut = noReturn === undefined ? 'press Abort' : `type ${formatReverseCommand(plan)}`;
  const why = `Muster stood still for ${formatDuration(60 * Math.round(interrupted_s / 60))}, so ${plan.to} may have been lost. If people have brought ${application} back to ${plan.from} meanwhile, such as with force-home.sh, ${wayOut}. If no one has, Retry continues the move to ${plan.to}`;
  return pauseStep(deps, operation, definition.id, why, now_ms, { isAfterInterruption: true });
}
