import type { DatabaseObserved } from '../../../core/aws/topology.ts';
import type { Observed } from '../../../core/base/observed.ts';
import { needsWritesStopped } from '../../../core/data/kinds.ts';
import { findPlannedPromotionObstacle } from '../../../core/data/target-obstacle.ts';
import { isRescueMove } from '../../../core/operation/entrances.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { isBeforeGate } from '../../../core/steps/diagnosis/gate.ts';
import { getBestEffortOptions } from '../../base/client-options.ts';
import { getDatabaseClient } from '../../data/kinds.ts';
import type { StepContext } from '../../runner/step.ts';
import type { MoveBlocker } from '../blockers.ts';

const CALL_TIMEOUT_MS = 3_000;

/** In an outage, Muster tries a switchover in any status, unless it must first stop the remaining users. */
function needsDatabaseCheck(operation: Operation): boolean {
  const { plan, steps } = operation;
  if (plan.database.method !== 'switchover' || !isBeforeGate(operation)) return false;
  return needsWritesStopped(plan) ? steps.get('fence')?.status !== 'done' : !isRescueMove(operation);
}

/** Blocks a planned move while its database cannot be promoted. Pure. */
export function findDatabaseBlocker(
  operation: Operation,
  database: Observed<DatabaseObserved> | undefined,
): MoveBlocker | undefined {
  if (!needsDatabaseCheck(operation)) return undefined;
  const obstacle = findPlannedPromotionObstacle(operation.plan, database, isRescueMove(operation));
  return obstacle === undefined
    ? undefined
    : { why: `Users would wait for the database: ${obstacle}`, isTransient: true };
}

/** Repeats the check of `preflight`, because the status may have changed while the target scaled out. */
export async function observeDatabaseBlocker({ app, operation }: StepContext): Promise<MoveBlocker | undefined> {
  if (!needsDatabaseCheck(operation)) return undefined;
  return findDatabaseBlocker(
    operation,
    await getDatabaseClient(app).observe(getBestEffortOptions(app, CALL_TIMEOUT_MS)),
  );
}
