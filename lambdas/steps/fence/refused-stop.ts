import { isSameAct } from '../../../core/aws/acts.ts';
import { isRescueMove } from '../../../core/operation/entrances.ts';
import type { FenceChange } from '../../../core/operation/fence/decide.ts';
import { mayHaveMovedApplication } from '../../../core/operation/intent.ts';
import { findFirstUserStoppingAct } from '../../../core/operation/users.ts';
import { secondsSince } from '../../../core/operation/waiting.ts';
import type { Decision, StepContext } from '../../runner/step.ts';

/** Long enough for a resource that is busy with another change. */
const MAX_REFUSAL_S = 30;

/**
 * Fails a planned move whose stop AWS keeps refusing, so that `close` starts again what has been stopped. A move that
 * users need, or that cannot go back, keeps trying, and asks people when it stalls. Pure.
 */
export function failIfStopRefused(
  changes: readonly FenceChange[],
  { now_ms, operation, state }: Pick<StepContext, 'now_ms' | 'operation' | 'state'>,
): Decision<never, never> | undefined {
  if (!state?.progress?.isRefused || findFirstUserStoppingAct(operation) === undefined) return undefined;
  const isOldRegionNeeded = !isRescueMove(operation) && operation.lostRegion === undefined;
  if (!isOldRegionNeeded || mayHaveMovedApplication(operation)) return undefined;

  const isOverdue = ({ act }: FenceChange): boolean =>
    state.acts.some((tried) => isSameAct(tried.act, act) && secondsSince(tried.at, now_ms) >= MAX_REFUSAL_S);
  const names = changes.filter(isOverdue).map(({ change }) => change.resource.name);
  if (names.length === 0) return undefined;

  const detail = `AWS refuses to stop ${names.join(', ')} in ${operation.plan.from}, so users stay there (${state.progress.says})`;
  return { do: 'done', outcome: 'failed', detail };
}
