import type { FenceDecision } from '../../core/operation/fence/decide.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { isAliveBehindSilentApis } from '../../core/plan/placement/silent-apis.ts';
import {
  findFencedTimeBeforeUnreachable,
  getLatestFenceVerdict,
  SILENT_SERVICES_TEXT,
} from '../../core/steps/fence/verdict.ts';
import { readCurrentPlacement } from '../evidence/placement-history.ts';
import type { ReconcilerDependencies } from '../ledger/recent-operations.ts';
import type { Guard } from '../steps/guard.ts';

/**
 * Corrects the fence's state `unreachable` if only the region's APIs are silent, because its workers may then run. While
 * the move runs, `recordPlacementChanges` records that. A region that was seen stopped is taken to stay so.
 */
export async function correctUnreachableFence(
  decision: FenceDecision,
  move: Operation,
  { ledger }: ReconcilerDependencies,
  guard: Guard,
): Promise<FenceDecision> {
  const { application, ended, plan } = move;
  if (decision.fence !== 'unreachable' || ended === undefined) return decision;
  if (getLatestFenceVerdict(move)?.fence === 'fenced' || findFencedTimeBeforeUnreachable(move)) return decision;
  // The watch's record saves an observation each minute for as long as the region stays lost.
  const recorded = await readCurrentPlacement(ledger, application);
  if (recorded?.lostSince[plan.from] !== undefined) return decision;
  if (!isAliveBehindSilentApis(await guard.observePlacement(), plan.from)) return decision;
  const detail = `${plan.from} answers, but its APIs do not, so Muster cannot stop what runs there`;
  return { ...decision, fence: 'unknown', detail, unread: SILENT_SERVICES_TEXT };
}
