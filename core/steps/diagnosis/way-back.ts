import { KIND_TRAITS } from '../../base/kinds.ts';
import { isHomeLost } from '../../engine/folds/lost-region.ts';
import type { Operation } from '../../engine/operation.ts';
import { isAskingAboutStall } from '../../engine/stall.ts';
import { isStandbyDetachedBy } from '../verify/detached-database.ts';

/**
 * Returns how a stalled move can return to the old region, together with its writer. Undefined while that region is
 * silent, and while Abort is the way back.
 */
export function findWayBack(move: Operation): 'opposite-move' | 'rebuild' | undefined {
  const { noReturn, plan, steps } = move;
  if (noReturn === undefined || ![...steps.values()].some(isAskingAboutStall)) return undefined;
  // Muster itself runs in the standby.
  if (KIND_TRAITS[plan.kind].sides.to === 'standby' && isHomeLost(move)) return undefined;
  return isStandbyDetachedBy(move) ? 'rebuild' : 'opposite-move';
}
