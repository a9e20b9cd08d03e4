import type { DatabaseObserved } from '../aws/topology.ts';
import type { Observed } from '../base/observed.ts';
import type { DatabasePlanOrNone } from './database-plan.ts';
import { getWriterKind } from './database-state.ts';
import { getMoveRules, isWriterMove, needsWritesStopped } from './kinds.ts';

/** Returns why a planned move could not promote its database now. `database` is the target region's view. Pure. */
export function findPlannedPromotionObstacle(
  plan: { readonly database: DatabasePlanOrNone },
  database: Observed<DatabaseObserved> | undefined,
  doUsersFail = false,
): string | undefined {
  if (!isWriterMove(plan) || plan.database.method !== 'switchover' || database === undefined) return undefined;
  if (!database.known) return needsWritesStopped(plan) ? `Muster cannot read its status (${database.why})` : undefined;
  const isPromoted = getWriterKind(database.value, plan.database.targetArn) !== undefined;
  return isPromoted ? undefined : getMoveRules(plan).findTargetObstacle?.(database.value, doUsersFail);
}
