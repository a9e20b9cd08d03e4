import { hasReachedGoal } from '../../operation/goal-state.ts';
import type { Operation } from '../../operation/operation.ts';
import { getSubjectRegion } from '../../plan/plan.ts';

/** Returns the report's rows on a take-out or a put-back. `goal` is the standby's state after a success. */
export function describeRotationResult(
  operation: Operation,
  goal: string,
): { readonly traffic: string; readonly standby: string } {
  const region = getSubjectRegion(operation.plan);
  const { acts = [], detail = '', outcome } = operation.steps.get('set-rotation') ?? {};
  if (hasReachedGoal(operation, 'set-rotation')) return { traffic: detail, standby: `${region} is ${goal}` };
  if (outcome !== 'unconfirmed' && acts.length === 0) return { traffic: 'not moved', standby: 'not changed' };
  return {
    traffic: outcome === 'unconfirmed' ? detail : 'not known: Muster requested the change, and did not see its result',
    standby: `${region} was not seen ${goal}`,
  };
}
