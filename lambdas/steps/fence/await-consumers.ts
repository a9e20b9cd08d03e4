import type { FenceObservation } from '../../../core/events/fence.ts';
import { listPollingConsumers } from '../../../core/operation/fence/consumers.ts';
import type { FenceAction, FenceChange } from '../../../core/operation/fence/decide.ts';
import type { StepState } from '../../../core/operation/folds/steps.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { secondsSince } from '../../../core/operation/waiting.ts';
import type { Decision, StepContext } from '../../runner/step.ts';

/** Lambda normally disables a mapping within a minute. */
const MAX_WAIT_S = 120;

/** Disables the mappings of the functions that a planned move is about to stop. Undefined once it may stop them. Pure. */
export function decideIfConsumersPoll(
  observation: FenceObservation,
  changes: readonly FenceChange[],
  { app, now_ms, operation }: Pick<StepContext, 'app' | 'now_ms' | 'operation'>,
  state: StepState | undefined,
): Decision<FenceAction, never> | undefined {
  const consumers = listPollingConsumers(observation, changes, app, operation, now_ms);
  if (consumers.length === 0) return undefined;

  const { from } = operation.plan;
  const names = consumers.map(({ worker }) => worker.name);
  const states = consumers.map(
    ({ worker, result }) => `${worker.name} (${result.ok ? result.value.awsState : result.failure.text})`,
  );
  const why = `users stay in ${from} until these mappings have stopped polling, so that no job fails: ${states.join(', ')}`;

  const isOverdue = state !== undefined && secondsSince(findWaitStart(operation, state), now_ms) >= MAX_WAIT_S;
  const disables = changes.filter(({ action }) => action.part === 'workers' && names.includes(action.worker));
  const isUntried = disables.length > 0 && state?.acts.length === 0;
  if (isUntried || !isOverdue) return disables.length > 0 ? { do: 'change', changes: disables } : { do: 'wait', why };

  // The writer has moved, so there is no way back. Dead letters are counted, and can be redriven.
  if (operation.noReturn !== undefined) return undefined;
  return { do: 'pause', why: `${why}. Disable them in Lambda’s console and press Retry, or press Abort` };
}

/** A step that has made no call yet may have waited for other steps, and cannot read the mapping or finds it changing. */
function findWaitStart({ steps }: Operation, { acts, resumedAt, startedAt }: StepState): string | undefined {
  const otherEnds = (['scale-out', 'own-capacity', 'promote-database'] as const).map((id) => steps.get(id)?.endedAt);
  const times = [startedAt, resumedAt, acts[0]?.at, ...otherEnds].filter((at) => at !== undefined);
  return times.toSorted().at(-1);
}
