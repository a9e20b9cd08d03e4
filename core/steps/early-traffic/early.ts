import type { Membership } from '../../aws/topology.ts';
import { isSameResource } from '../../base/resources.ts';
import { isIdle, isMoveAbandoned } from '../../data/database-state.ts';
import { getMoveRules } from '../../data/kinds.ts';
import type { Operation } from '../../engine/operation.ts';
import { getApprovedApp } from '../../engine/terms.ts';
import { findOwnCapacityBlocker } from '../own/progress.ts';
import type { PreflightData } from '../preflight/definition.ts';
import { findEarlyObstacle, findOwnReadyBlocker } from './definition.ts';

/**
 * Returns why users cannot be moved early in this operation, whatever happens. Undefined if they may. `showsPage` means
 * that the standby's load balancer answers them itself, so that nothing they do reaches a database. Pure.
 */
export function findEarlyRoutingBlocker(
  operation: Operation,
  preflight: PreflightData | undefined,
  showsPage = false,
): string | undefined {
  const { plan, facts } = operation;
  const { answeredAt: homeAnsweredAt } = operation.home;
  const obstacle =
    findEarlyObstacle(plan, facts, showsPage) ??
    (showsPage ? undefined : findOwnReadyBlocker(plan, getApprovedApp(operation)));
  if (plan.database.method === 'switchover') return obstacle;
  const silentSince = preflight?.silentSince ?? undefined;
  // Two checks are needed: the plan's and the one after the approval. The reconciler also checks every minute.
  if (facts.verdict !== 'lost' || silentSince === undefined) return `${plan.from} was not silent in two looks`;
  if (homeAnsweredAt !== undefined && homeAnsweredAt > silentSince) return `${plan.from} has answered meanwhile`;
  return obstacle;
}

/**
 * Returns what is missing before users may be moved to the standby ahead of its writer. Undefined if all conditions
 * hold. Pure.
 */
export function findPendingEarlyCondition(
  operation: Operation,
  preflight: PreflightData | undefined,
  observed: Membership | undefined,
  showsPage = false,
): string | undefined {
  const { plan, steps } = operation;
  const blocker = findEarlyRoutingBlocker(operation, preflight, showsPage);
  if (blocker !== undefined || showsPage) return blocker;
  const scaleOut = steps.get('scale-out');
  const isSkipped = [scaleOut, steps.get('own-capacity')].some((step) => step?.outcome === 'skipped');
  if (scaleOut?.status !== 'done' || isSkipped) return 'the standby is still scaling out';
  const ownCapacityBlocker = findOwnCapacityBlocker(operation);
  if (ownCapacityBlocker !== undefined) return ownCapacityBlocker;
  const { database } = plan;
  if (observed === undefined) return 'the database was not seen';
  // AWS can still cancel an accepted move before that (RDS API reference, FailoverState: `pending` is being verified).
  const { failover } = observed;
  const isFailingOver =
    database.method === 'switchover'
      ? failover?.status === 'switching-over'
      : failover?.status === 'failing-over' && failover.dataLossAllowed === true;
  const isMember = observed.members.some(({ clusterArn }) => clusterArn === database.targetArn);
  return isFailingOver || (database.method === 'detach' && !isMember)
    ? undefined
    : `${getMoveRules(plan).service} does not move the writer yet`;
}

/**
 * Returns where the users are who were moved before the writer, as far as the ledger knows. Undefined if none were, or
 * if `switch-traffic` has taken over. Pure.
 */
export function getEarlyRoutingState({
  steps,
  undone,
  home: { restored: homeRestored },
}: Operation): 'away' | 'home-again' | undefined {
  const acted = steps.get('early-traffic')?.acts ?? [];
  if (acted.length === 0 || steps.has('switch-traffic')) return undefined;
  const restoredResources = [...(undone?.done ?? []), ...(homeRestored?.done ?? [])];
  const isBack = acted.every(
    ({ change }) =>
      change !== undefined && restoredResources.some(({ resource }) => isSameResource(resource, change.resource)),
  );
  return isBack ? 'home-again' : 'away';
}

/** Returns whether AWS gave the move up. Then home alone is the writer again, and nothing is under way. */
export function isMoveCancelled(
  { plan, database }: Operation,
  observed: Membership | undefined,
  now_ms: number,
): boolean {
  // This takes two checks some time apart. The first one is promote-database's, which is in the ledger.
  if (
    database?.writer !== plan.from ||
    !isMoveAbandoned(database, now_ms) ||
    observed === undefined ||
    !isIdle(observed)
  )
    return false;
  return observed.members.some(({ isWriter, region }) => isWriter && region === plan.from);
}
