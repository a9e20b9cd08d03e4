import type { ApplicationConfig } from '../base/config/schema.ts';
import { getMoveRules } from '../data/kinds.ts';
import { listSingleWriterTables } from '../data/stores.ts';
import { isAdjustmentDue } from '../operation/adjustment-due.ts';
import { findStoppedRegionUnused_ms } from '../operation/dns-caches.ts';
import { hasReachedGoal } from '../operation/goal-state.ts';
import { findIntentHolder } from '../operation/intent.ts';
import { listEntrancesLeft } from '../operation/moved-traffic.ts';
import type { Operation } from '../operation/operation.ts';
import { listUserObservations } from '../operation/users.ts';
import { isServing, listPossibleUserRegions, type Placement } from '../plan/placement/placement.ts';
import type { GuardRefusal } from '../steps/guard.ts';
import { hasLaterPendingRollback } from './due.ts';

/**
 * Returns the planned move whose old region should run at its idle capacity again. Stopped, it could not take over if
 * the new region is lost. With `writes: one-region` it stays stopped until the bake ends. Pure.
 */
export function findDueRestart(
  newestFirst: readonly Operation[],
  app: ApplicationConfig,
  now_ms: number,
): Operation | undefined {
  const move = findIntentHolder(newestFirst);
  if (move === undefined || move.plan.forced || move.home.scaledIn?.left.length === 0) return undefined;
  const unused_ms = findStoppedRegionUnused_ms(move, app);
  if (unused_ms === undefined) return undefined;
  if (listSingleWriterTables(app).length > 0 || getMoveRules(move.plan).oldDatabaseAfterMove === 'stale')
    return undefined;

  const isDue = isAdjustmentDue(unused_ms, move.home.restarted, now_ms);
  // The rollback of a newer request's pre-warm would set the region to 0 again.
  return isDue && !hasLaterPendingRollback(move.plan.from, move, newestFirst, app) ? move : undefined;
}

/**
 * Refuses the restart while it could give a table two writers: the new region serves, and some users are led to the old
 * one. If people have skipped the switch, Muster must see that all have left. A late entrance's TTL runs from its move.
 */
export function checkRestart(move: Operation, placement: Placement): GuardRefusal | undefined {
  const { from, to } = move.plan;
  const regions = listPossibleUserRegions(placement);
  const isSplit = placement.dns.known && placement.dns.value.includes(to);
  const isSeenThere = regions.includes(from) && (isSplit || !hasReachedGoal(move, 'switch-traffic'));
  const mayUsersStay = isSeenThere || listEntrancesLeft(move).length > 0;

  if (mayUsersStay && !hasTargetFailed(move, placement))
    return { code: 'users-there', says: `some users may still be sent to ${from}` };
  return checkSkippedSwitch(move, placement);
}

/**
 * Refuses to start the stopped region if its users had left before people skipped the switch. Only a health check has
 * moved them then, and it would bring them back.
 */
export function checkSkippedSwitch(move: Operation, placement: Placement): GuardRefusal | undefined {
  const { from, oneRegion, to } = move.plan;
  const { endedAt = '', outcome } = move.steps.get('switch-traffic') ?? {};
  if (oneRegion === undefined || outcome !== 'skipped' || hasTargetFailed(move, placement)) return undefined;

  const hadUsersLeft = listUserObservations(move).some(({ at, regions }) => at < endedAt && regions.includes(to));
  const says = `a health check would send users back to ${from}. Send the traffic to ${to}, and then start it yourself`;
  return hadUsersLeft ? { code: 'users-there', says } : undefined;
}

function hasTargetFailed({ plan }: Operation, placement: Placement): boolean {
  const serving = isServing(placement, plan.to);
  return serving.known && !serving.value;
}
