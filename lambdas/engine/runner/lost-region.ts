import { hasReachedGoal } from '../../../core/engine/goal-state.ts';
import type { Operation } from '../../../core/engine/operation.ts';
import type { StepResult } from '../../../core/engine/protocol.ts';
import { secondsSince } from '../../../core/engine/waiting.ts';
import type { Attempt } from './attempt.ts';
import { replanAndAsk } from './round.ts';
import type { StepContext } from './step.ts';
import { pauseStep } from './step-events.ts';

/** People who press Retry may know better. The step then tries for so long before it pauses again. */
const GRACE_AFTER_RETRY_S = 120;

/**
 * Asks people if a planned move needs a region that is lost. Every step needs the region that takes over, so it pauses.
 * A step that needs the region that is left asks about a forced plan. Returns undefined if the step may run.
 */
export async function reactToLostRegion(
  { step, deps, operation, now_ms }: Attempt,
  context: StepContext,
): Promise<StepResult | undefined> {
  const { lostRegion, plan, rounds } = operation;
  if (lostRegion === undefined || plan.forced) return undefined;
  const { region, since } = lostRegion;
  if (region === plan.from) {
    // While people decide, the step goes on: it may still reach its goal.
    if (step.needsOldRegion?.(operation) !== true || rounds.at(-1)?.decision === undefined) return undefined;
    return replanAndAsk(step, deps, context, `${region} does not answer, and the planned move needs it`, region);
  }
  const { resumedAt = '' } = context.state ?? {};
  if (resumedAt > since && secondsSince(resumedAt, now_ms) < GRACE_AFTER_RETRY_S) return undefined;
  const why = `${region} does not answer. ${formatLostTargetAdvice(operation)}. Otherwise Muster continues when it answers`;
  return pauseStep(deps, operation, step.definition.id, why, now_ms, { lostRegion: region });
}

function formatLostTargetAdvice(operation: Operation): string {
  const { application, database, noReturn, plan } = operation;
  if (noReturn === undefined) return `Abort keeps ${application} in ${plan.from}`;
  const advice = `type /dr promote ${application}`;
  if (hasReachedGoal(operation, 'switch-traffic')) return `Users are sent there, so ${advice}`;
  if (database?.writer === plan.to) return `The writer is there, so ${advice}`;
  return `If users are not served in ${plan.from}, ${advice}`;
}
