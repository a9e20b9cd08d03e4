import type { Operation } from '../../operation/operation.ts';
import { listUserObservations } from '../../operation/users.ts';
import { isMove, isMoveFromHome } from '../../plan/plan.ts';
import { findWriteRiskWhileRunning } from './standby-write-risk.ts';

/** Returns whether this is a plan with `keep` that is yet to be requested. */
export const isKeepDraft = ({ plan, request }: Operation): boolean =>
  plan.database.choice !== undefined && request.requestedAt === undefined;

/**
 * Returns whether a plan with `keep` is void, because a move to the database that it gives up has gone on. That database
 * may then have writes that the requester knows nothing of. Pure.
 */
export function isKeepVoidedBy(draft: Operation, move: Operation): boolean {
  if (!isKeepDraft(draft) || !isMove(move.plan) || move.plan.to !== draft.plan.from) return false;
  if (listProgressTimes(move).some((at) => at > draft.request.draftedAt)) return true;
  // The planner reads the ledger some seconds before the draft is recorded, so also compare with what it read.
  const planned = draft.facts.lastWriter?.usersStayed;
  if (planned === undefined || !isMoveFromHome(move.plan)) return false;
  const risk = findWriteRiskWhileRunning(move);
  if (planned.writeRisk === undefined) return risk !== undefined;
  return risk === 'traffic' || (risk === 'switch' && planned.writeRisk !== 'switch');
}

/** Returns the times at which a move brought users' writes closer to its target. A retry or a new pause does not count. */
function listProgressTimes(move: Operation): readonly string[] {
  const { ended, notes, plan, steps } = move;
  const observations = listUserObservations(move);
  return [
    ended?.outcome === 'succeeded' ? ended.at : undefined,
    ...(['promote-database', 'set-switches', 'switch-traffic'] as const).map((id) => steps.get(id)?.endedAt),
    ...(steps.get('switch-traffic')?.acts ?? []).map(({ acceptedAt }) => acceptedAt),
    notes.find(({ note }) => note.kind === 'record-change-accepted')?.at,
    observations.find(({ routedTo }) => routedTo.includes(plan.to))?.at,
    observations.find(({ regions }) => regions.includes(plan.to))?.at,
  ].filter((at) => at !== undefined);
}
