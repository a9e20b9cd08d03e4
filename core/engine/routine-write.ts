import type { ApplicationConfig } from '../base/config/schema.ts';
import { mayMove } from '../base/mode.ts';
import { getRegionPlacement, listPossibleUserRegions, type Placement } from '../plan/placement.ts';
import { isMove } from '../plan/plan.ts';
import { summarizeUsers } from '../plan/users.ts';
import { findIntendedRegion } from './intent.ts';
import type { Operation } from './operation.ts';
import { mayReachSecondWriter } from './test-write.ts';

/** Returns whether the observation would say "served" without a write, although Muster could try one. Pure. */
export function isRoutineWriteDue(placement: Placement, app: ApplicationConfig): boolean {
  if (app.verify.writeUrl === undefined || !mayMove(app) || placement.write !== undefined) return false;
  // If the name is closed or fails its health check, a failed write through it says nothing new.
  const { users } = placement;
  return users.known && users.value.result === 'ok' && summarizeUsers(placement).canWrite === 'all';
}

/**
 * Decides whether a due write is safe. It must not reach a database that is given up, or keep a draining one busy.
 * `keep-last` means that a move prevents the write for now, so the last result still holds. Pure.
 */
export function decideRoutineWrite(
  placement: Placement,
  newestFirst: readonly Operation[],
  home: string,
): 'send' | 'keep-last' | 'skip' {
  const move = newestFirst.find(isLeavingRegion);
  if (move === undefined) {
    const intended = findIntendedRegion(newestFirst) ?? home;
    // The last failback may name a former home.
    return mayReachSecondWriter(placement, intended in placement.regions ? intended : home) ? 'skip' : 'send';
  }
  const { plan, steps } = move;
  const { writer } = placement;
  const hasWriterArrived = writer === undefined || (writer.known && writer.value.region === plan.to);
  // A failback may leave users in both regions.
  const haveUsersArrived =
    !listPossibleUserRegions(placement).includes(plan.from) || (steps.has('verify') && !plan.forced);
  if (hasWriterArrived && haveUsersArrived && !mayReachSecondWriter(placement, plan.to)) return 'send';
  return steps.has('verify') ? 'skip' : 'keep-last';
}

/** A planned move keeps every write, and may prepare its target for hours before it stops any. */
const isLeavingRegion = ({ ended, plan, steps }: Operation): boolean =>
  ended === undefined &&
  isMove(plan) &&
  ((plan.forced && steps.get('preflight')?.status === 'done') ||
    (['fence', 'stop-writes', 'promote-database'] as const).some((step) => steps.has(step)));

/**
 * Returns the load balancers that get a write. Undefined stands for the host of `writeUrl`, which leads Muster to only
 * one of two serving regions. Pure.
 */
export function listRoutineWriteTargets(placement: Placement, app: ApplicationConfig): readonly (string | undefined)[] {
  const { regions } = summarizeUsers(placement);
  const { healthUrl, writeUrl = healthUrl } = app.verify;
  // The load balancers may not serve another host.
  if (regions.length < 2 || new URL(writeUrl).host !== new URL(healthUrl).host) return [undefined];
  const targets = regions.map((region) => {
    const { frontDoor } = getRegionPlacement(placement, region);
    const isOpen = frontDoor.known && frontDoor.value.closed === undefined;
    return isOpen ? app.traffic[region === app.home ? 'home' : 'standby'].target : undefined;
  });
  return [...new Set(targets)];
}
