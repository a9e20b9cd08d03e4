import type { ApplicationConfig } from '../../base/config/schema.ts';
import { getMoveRules } from '../../data/kinds.ts';
import type { Operation } from '../../operation/operation.ts';
import { findOwnStep } from '../../plan/own-steps.ts';
import { isStandbyEmpty } from '../../plan/placement/empty-standby.ts';
import type { Placement } from '../../plan/placement/placement.ts';
import type { UsersObserved } from '../../plan/placement/users.ts';
import { isMoveFromHome } from '../../plan/plan.ts';

const listSinceNoReturn = ({ noReturn, users }: Operation): readonly UsersObserved[] =>
  users.filter(({ at }) => noReturn !== undefined && at >= noReturn.at);

/** Returns whether Muster stood still for a while during this promote. Gaps between events after its end do not count. */
export const wasInterrupted = ({ activity, ended }: Operation): boolean =>
  [activity?.settledAt, activity?.interruption?.endedAt].some((at) => at !== undefined && at <= (ended?.at ?? at));

/** Returns whether the reconciler records an empty standby. It does so only while a `keep` may rely on that. Pure. */
export function shouldRecordEmptyStandby(move: Operation, app: ApplicationConfig, placement: Placement): boolean {
  const { facts, plan, request, steps } = move;
  if (!isMoveFromHome(plan))
    return facts.lastWriter?.usersStayed !== undefined && isStandbyEmpty(app, placement, facts.lastWriter.at);
  return (
    getMoveRules(plan).oldDatabaseAfterMove === 'stale' &&
    steps.has('preflight') &&
    findOwnStep('capacity', app, plan) === undefined &&
    listSinceNoReturn(move).every((users) => users.isStandbyEmpty) &&
    isStandbyEmpty(app, placement, request.draftedAt)
  );
}

/** Returns whether every observation since the promote's point of no return found no task in the standby. Pure. */
export function hasStandbyStayedEmpty(promote: Operation): boolean {
  const observations = listSinceNoReturn(promote);
  const outcome = promote.steps.get('scale-out')?.outcome;
  if (outcome === 'done' || outcome === 'adopted' || wasInterrupted(promote)) return false;
  return observations.length > 0 && observations.every((users) => users.isStandbyEmpty);
}
