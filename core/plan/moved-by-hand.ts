import type { ApplicationConfig } from '../base/config/schema.ts';
import { mayMove } from '../base/mode.ts';
import type { Placement } from './placement.ts';
import { isMoveShownOnlyByRouting } from './promoted.ts';
import { summarizeUsers } from './users.ts';

/**
 * Returns where people run an application that Muster may not move: the region with both its users and its writer. No
 * operation records their moves. Undefined if Muster may move it, or if the placement does not tell. Pure.
 */
export function findRegionChosenByHand(app: ApplicationConfig, placement: Placement | undefined): string | undefined {
  if (mayMove(app) || placement === undefined || isMoveShownOnlyByRouting(app)) return undefined;
  const { routedTo, writer } = summarizeUsers(placement);
  const [region, ...otherRegions] = placement.resolvedTo ?? routedTo;
  return otherRegions.length === 0 && (placement.writer === undefined || writer === region) ? region : undefined;
}
