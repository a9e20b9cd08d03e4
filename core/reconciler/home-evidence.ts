import { hasReachedGoal } from '../operation/goal-state.ts';
import type { Operation } from '../operation/operation.ts';
import {
  getRegionPlacement,
  isRegionLost,
  listPossibleUserRegions,
  type Placement,
} from '../plan/placement/placement.ts';
import { getWriterRegion } from '../steps/guard.ts';

/**
 * After an interrupted promote, returns evidence that the application may be at home. Returns null if it is not there,
 * and undefined if the placement is inconclusive. An application that never left looks like one that people brought
 * back. Both count, because asking people costs little while home can serve. `isWriterDisputed` means that each region
 * reports itself as the writer. Pure.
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
    if (listPossibleUserRegions(placement).join() === from) return `users are sent to ${from}`;
    if (!hasReachedGoal(operation, 'switch-traffic')) return `${from} answers`;
    return listPossibleUserRegions(placement).includes(from) ? undefined : null;
  }
  if (writerRegion === from) return `the writer is in ${from}`;
  if (isWriterDisputed) return `${from} names itself as the writer`;
  // A recovering standby may wrongly report itself as the writer. If home may be serving, home's RDS must confirm that.
  const { cluster, frontDoor } = getRegionPlacement(placement, from);
  const mayHomeClaimWriter = cluster?.known !== true && (!frontDoor.known || frontDoor.value.result === 'ok');
  return writerRegion === null || mayHomeClaimWriter ? undefined : null;
}
