import type { StepState } from '../../operation/folds/steps.ts';
import type { Operation } from '../../operation/operation.ts';
import { getUserState, listUserObservations } from '../../operation/users.ts';
import { areUsersServed } from '../../plan/placement/user-state.ts';

export interface Relapse {
  readonly at: string;
  /** The cause of the pause without the recovery. */
  readonly why: string;
  /** True if the recovery was the gate's only objection, so that Retry lets the move go on. */
  readonly isGateClear: boolean;
}

/**
 * Returns the relapse if the gate has paused a step because users were served, and they fail again. The pause may last,
 * because its approval is old or the gate has another objection, but its advice to stay is now wrong. Pure.
 */
export function findRelapse(move: Operation, { pause }: Pick<StepState, 'pause'>): Relapse | undefined {
  if (pause?.whyBesidesRecovery === undefined) return undefined;

  const { since, state } = getUserState(move);
  if (state !== 'down' || since === undefined) return undefined;

  // The gate may see a recovery before the reconciler does, whose newest observation is then of the first outage.
  const observations = listUserObservations(move);
  if (!observations.some((users) => users.at > pause.at || areUsersServed(users))) return undefined;

  const isGateClear = pause.whyBesidesRecovery === '';
  return { at: since, why: isGateClear ? 'The outage has returned' : pause.whyBesidesRecovery, isGateClear };
}

/** Returns the cause of a step's pause as it stands now, or undefined if the step is not paused. */
export const getPauseReason = (move: Operation, state: Pick<StepState, 'pause'>): string | undefined =>
  findRelapse(move, state)?.why ?? state.pause?.why;
