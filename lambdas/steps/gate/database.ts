import { type DatabaseObserved, getNewestLag_ms } from '../../../core/aws/topology.ts';
import type { Observed } from '../../../core/base/observed.ts';
import { formatDuration } from '../../../core/base/units.ts';
import { getWriterMovement } from '../../../core/data/database-state.ts';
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
/** A switchover stops writes until the target has caught up. A larger lag would use up the approved downtime. */
const MAX_LAG_S = 300;

/** In an outage, Muster tries a switchover in any status, unless it must first stop the remaining users. */
function needsDatabaseCheck(operation: Operation): boolean {
  const { plan, steps } = operation;
  if (plan.database.method !== 'switchover' || !isBeforeGate(operation)) return false;
  return needsWritesStopped(plan) ? steps.get('fence')?.status !== 'done' : !isRescueMove(operation);
}

/** A read replica is left out, because its own step waits for the last writes. */
function findLagObstacle({ plan }: Operation, database: Observed<DatabaseObserved> | undefined): string | undefined {
  if (needsWritesStopped(plan) || !database?.known || getWriterMovement(database.value) !== 'settled') return undefined;

  const { lag } = database.value;
  const lag_s = lag.known && lag.value.age_s <= MAX_LAG_S ? getNewestLag_ms(lag.value) / 1000 : 0;
  return lag_s > MAX_LAG_S ? `${plan.to} is ${formatDuration(lag_s)} behind, and must catch up first` : undefined;
}

/** Blocks a planned move while its database cannot be promoted. Pure. */
export function findDatabaseBlocker(
  operation: Operation,
  database: Observed<DatabaseObserved> | undefined,
): MoveBlocker | undefined {
  if (!needsDatabaseCheck(operation)) return undefined;
  const obstacle =
    findPlannedPromotionObstacle(operation.plan, database, isRescueMove(operation)) ??
    findLagObstacle(operation, database);
  return obstacle === undefined
    ? undefined
    : { why: `Users would wait for the database: ${obstacle}`, isTransient: true };
}

/** Repeats the check of `preflight`, because the status may have changed while the target scaled out. */
export async function observeDatabaseBlocker({
  app,
  now_ms,
  operation,
}: StepContext): Promise<MoveBlocker | undefined> {
  if (!needsDatabaseCheck(operation)) return undefined;
  const lagOptions = needsWritesStopped(operation.plan) ? {} : { now_ms, lagTimeout_ms: CALL_TIMEOUT_MS };
  return findDatabaseBlocker(
    operation,
    await getDatabaseClient(app).observe(getBestEffortOptions(app, CALL_TIMEOUT_MS), lagOptions),
  );
}
