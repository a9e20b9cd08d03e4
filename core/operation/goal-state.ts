import { type DatabaseObserved, findWriter } from '../aws/topology.ts';
import type { Observed } from '../base/observed.ts';
import type { StepId } from '../base/step-rules.ts';
import { getWriterKind } from '../data/database-state.ts';
import type { Plan } from '../plan/plan.ts';
import type { Operation } from './operation.ts';

/**
 * Returns whether the step ended as `done` or `adopted`. Muster does not recheck the goal of a skipped or best-effort
 * step.
 */
export function hasReachedGoal({ steps }: Pick<Operation, 'steps'>, step: StepId | undefined): boolean {
  const outcome = step && steps.get(step)?.outcome;
  return outcome === 'done' || outcome === 'adopted';
}

/** Returns why the writer is no longer where the plan put it. Undefined if it is there, or if AWS does not say. */
export function findWriterMismatch(plan: Plan, database: Observed<DatabaseObserved> | undefined): string | undefined {
  const { targetArn } = plan.database;
  if (targetArn === undefined || database?.known !== true) return undefined;
  // Check the target first. After a detach it is a standalone writer, while the old global cluster still lists another
  // writer.
  if (getWriterKind(database.value, targetArn) !== undefined) return undefined;
  const writer = findWriter(database.value);
  return writer === undefined
    ? undefined
    : `the writer is ${writer.clusterArn} in ${writer.region} and no longer in ${plan.to}: look who moved it`;
}
