import { hasReachedGoal } from '../engine/goal-state.ts';
import type { Operation } from '../engine/operation.ts';
import { getRegionPlacement, isRegionLost, listPossibleUserRegions, type Placement } from '../plan/placement.ts';
import { getWriterRegion } from '../steps/guard.ts';

/**
 * Returns why the application may be in the region that an interrupted promote leaves, null if it is not, and undefined if
 * the placement does not tell. A home that was never left looks like one that people have restored. Both count, because a
 * question costs little while home can serve. `isWriterDisputed`: each region names itself as the writer. Pure.
 */
export function findSignOfAppAtHome(
  operation: Operation,
  placement: Placement,
  isWriterDisputed: boolean,
): string | null | undefined {
  const { from } = operation.plan;
  if (isRegionLost(placement, from)) return null;
  const writerRegion = getWriterRegion(placement);
  if (writerRegion === undefined) {
    if (listPossibleUserRegions(placement).join() === from) return `users are led to ${from}`;
    if (!hasReachedGoal(operation, 'switch-traffic')) return `${from} answers`;
    return listPossibleUserRegions(placement).includes(from) ? undefined : null;
  }
  if (writerRegion === from) return `the writer is in ${from}`;
  if (isWriterDisputed) return `${from} names itself as the writer`;
  // A standby that wakes up may still name itself, so a home that serves must agree.
  const { cluster, frontDoor } = getRegionPlacement(placement, from);
  const mayHomeClaimWriter = cluster?.known !== true && (!frontDoor.known || frontDoor.value.result === 'ok');
  return writerRegion === null || mayHomeClaimWriter ? undefined : null;
}
