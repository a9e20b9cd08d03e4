import type { LeftBehind } from '../base/left-behind.ts';
import type { GroupRequest } from '../events/group-request.ts';
import type { PlanFacts } from '../plan/plan.ts';
import type { Operation } from './operation.ts';

/** Returns what a plan leaves behind, without the applications that its group moves or has found in the standby. */
export function listLeftByPlan(facts: PlanFacts | undefined, group: GroupRequest | undefined): readonly LeftBehind[] {
  const arriving = group ? [...group.members, ...group.leftOut.filter(({ isInStandby }) => isInStandby)] : [];
  return (facts?.leftBehind ?? []).filter(
    ({ part, name }) => part !== 'application' || arriving.every(({ application }) => application !== name),
  );
}

/** Returns what a move leaves behind. It reads the draft, because the plans of later rounds do not repeat that. */
export const listLeftBehind = ({ request }: Operation): readonly LeftBehind[] =>
  listLeftByPlan(request.choices[0]?.facts, request.group);
