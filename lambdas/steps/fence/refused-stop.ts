import { isRescueMove } from '../../../core/operation/entrances.ts';
import type { FenceAction } from '../../../core/operation/fence/decide.ts';
import { mayHaveMovedApplication } from '../../../core/operation/intent.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { findFirstUserStoppingAct, listUserObservations } from '../../../core/operation/users.ts';
import { secondsSince } from '../../../core/operation/waiting.ts';
import { areUsersDown } from '../../../core/plan/placement/user-state.ts';
import { type AwsCallFailure, toFailureCause } from '../../base/errors.ts';
import { isRetryableRefusal } from '../../base/retryable.ts';
import type { RefusalHandling, StepContext } from '../../runner/step.ts';

/** How long AWS may refuse a stop. A busy resource gets longer, but not so long that people are paged. */
const MAX_REFUSAL_S = { lasting: 30, busy: 90 } as const;

/** If AWS refuses to stop one part, the others are stopped all the same. The step reports the refusal, and tries again. */
export const handleFenceRefusal = (failure: AwsCallFailure, isInTarget?: true): RefusalHandling => ({
  do: 'retry',
  note: { kind: 'fence-refused', ...(isInTarget && { isInTarget }), ...toFailureCause(failure) },
});

/**
 * Fails a move that can go back if the refusal lasts, so that `close` starts what has been stopped. Any other move keeps
 * trying, and pages when it stalls. Pure.
 */
export function handleStopRefusal(
  action: FenceAction | undefined,
  failure: AwsCallFailure,
  { now_ms, operation, state }: Pick<StepContext, 'now_ms' | 'operation' | 'state'>,
): RefusalHandling {
  const { code } = toFailureCause(failure);
  const firstRefusal = operation.notes.find(
    ({ note, step }) => step === state?.step && note.kind === 'fence-refused' && note.code === code,
  );
  const limit_s = MAX_REFUSAL_S[isRetryableRefusal(failure) ? 'busy' : 'lasting'];
  const hasLasted = firstRefusal !== undefined && secondsSince(firstRefusal.at, now_ms) >= limit_s;
  if (action === undefined || !hasLasted || !wouldGoingBackServeUsers(operation))
    return handleFenceRefusal(failure, action?.isInTarget);

  const { from, to } = operation.plan;
  const part = `${getPartName(action)} in ${action.isInTarget ? to : from}`;
  return { do: 'fail', why: `AWS refuses to stop ${part} (${failure.text}), so users stay in ${from}` };
}

/** Returns whether users fail only because of Muster's stop, and nothing has moved. */
function wouldGoingBackServeUsers(operation: Operation): boolean {
  const stop = findFirstUserStoppingAct(operation);
  if (stop === undefined || mayHaveMovedApplication(operation)) return false;

  const usersBefore = listUserObservations(operation).findLast(({ at }) => at < stop.at);
  return !isRescueMove(operation) && operation.lostRegion === undefined && !areUsersDown(usersBefore);
}

function getPartName(action: FenceAction): string {
  if (action.part === 'users') return 'the listener';
  return action.part === 'services' ? action.service : action.worker;
}
