import type { StepId } from '../../base/step-rules.ts';
import { hasReachedGoal } from '../../operation/goal-state.ts';
import type { Operation } from '../../operation/operation.ts';
import { findFirstUserStoppingAct, listUserImpactTimes } from '../../operation/users.ts';
import { getStepData } from '../../runner/step-data.ts';
import { verify } from '../verify/definition.ts';

/** When a move passed each point, in Unix milliseconds. Infinity if it has not, so `at_ms < point_ms` means "before". */
export interface Milestones {
  /** When Muster made changes that users may notice, oldest first. */
  readonly changes_ms: readonly number[];
  readonly noReturn_ms: number;
  /** When Muster last made the call that moves the writer. */
  readonly writerCalled_ms: number;
  /** When Muster saw the writer in the new region, even if a person moved it. */
  readonly writerMoved_ms: number;
  /** When the DNS resolvers pointed to the new region. */
  readonly usersRouted_ms: number;
  /** When a test write through the public host name succeeded. Requires `verify.writeUrl`. */
  readonly writeVerified_ms: number;
  /** When all checks of `verify` passed. */
  readonly verified_ms: number;
}

export const hasPassed = (milestone_ms: number): boolean => Number.isFinite(milestone_ms);

const toTime_ms = (at: string | null | undefined): number => (at == null ? Infinity : Date.parse(at));

export function getMilestones(move: Operation): Milestones {
  const promotion = move.steps.get('promote-database');
  const getGoalTime_ms = (step: StepId): number =>
    hasReachedGoal(move, step) ? toTime_ms(move.steps.get(step)?.endedAt) : Infinity;
  const changeTimes = [
    ...listUserImpactTimes(move),
    findFirstUserStoppingAct(move)?.at,
    promotion?.lastCancellation?.firstCalledAt,
  ];
  return {
    changes_ms: changeTimes.toSorted().map(toTime_ms).filter(hasPassed),
    noReturn_ms: toTime_ms(move.noReturn?.at),
    writerCalled_ms: toTime_ms(promotion?.acts.findLast(({ act }) => act.kind === 'move-writer')?.at),
    writerMoved_ms: getGoalTime_ms('promote-database'),
    usersRouted_ms: getGoalTime_ms('switch-traffic'),
    writeVerified_ms: toTime_ms(getStepData(move, verify)?.writtenAt),
    verified_ms: getGoalTime_ms('verify'),
  };
}
