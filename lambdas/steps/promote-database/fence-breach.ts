import type { DatabaseObserved } from '../../../core/aws/topology.ts';
import type { Observed } from '../../../core/base/observed.ts';
import type { NewEvent } from '../../../core/events/events.ts';
import { type FenceObservation, isFenceConfirmed } from '../../../core/events/fence.ts';
import { decideFence, type FenceDecision } from '../../../core/operation/fence/decide.ts';
import { isHomeLost } from '../../../core/operation/folds/lost-region.ts';
import { isFencing } from '../../../core/operation/intent.ts';
import { hasWriterMoveBegun } from '../../../core/operation/stall.ts';
import { findWritesStoppedAt } from '../../../core/steps/fence/writes-stopped.ts';
import { doesLossDependOnFence } from '../../../core/steps/promote-database/loss-at-call.ts';
import { PREFLIGHT_VALID_S } from '../blockers.ts';
import { getFenceScope } from '../fence/scope.ts';
import type { Context } from './call-decision.ts';
import { isCallRetryDue } from './refused.ts';
import { getAge_s, isAwaitingApproval } from './stuck.ts';

/**
 * Returns home's state if its tasks may have started again unnoticed. The reconciler checks once a minute, and only past
 * the point of no return: not before a delayed first try, or between refused tries while people decide.
 * Reads home only if the approved loss depends on the fence.
 */
export async function findFenceBreach(
  database: Observed<DatabaseObserved> | undefined,
  context: Context,
  observeHome: () => Promise<FenceObservation>,
): Promise<FenceDecision | undefined> {
  const { operation, now_ms } = context;
  const isWatched = isFencing(operation);
  if (!database?.known || hasWriterMoveBegun(operation) || (isWatched && isHomeLost(operation))) return undefined;
  if (isAwaitingApproval(context) && !isCallRetryDue(context)) return undefined;

  const stoppedAt = findWritesStoppedAt(operation);
  if (stoppedAt === undefined || getAge_s(stoppedAt, context) <= PREFLIGHT_VALID_S) return undefined;
  if (!doesLossDependOnFence(operation, database.value.lag, new Date(now_ms).toISOString())) return undefined;

  const check = async (): Promise<FenceDecision | undefined> => {
    const decision = decideFence(await observeHome(), getFenceScope(context));
    // Silence proves the fence only if it began while the reconciler was watching.
    const isStillSilent = decision.fence === 'unreachable' && operation.home.fence?.fence === 'unreachable';
    return isFenceConfirmed(decision.fence) || isStillSilent ? undefined : decision;
  };

  // A breach costs another approval, so a read that has merely failed is repeated, here or by the reconciler.
  const breach = await check();
  if (breach === undefined || breach.fence === 'draining') return breach;
  return isWatched ? undefined : check();
}

/** Records a breach as `unknown`, because the step stops no tasks, and `unreachable` would leave the fence trusted. */
export function listFenceBreachEvents(breach: FenceDecision | undefined): readonly NewEvent[] {
  if (breach === undefined) return [];

  const data = { fence: 'unknown', detail: breach.detail, atWork: breach.atWork } as const;
  return [{ type: 'fence-observed', by: 'step:promote-database', data }];
}
