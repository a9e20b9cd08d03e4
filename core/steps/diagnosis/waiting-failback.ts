import { KIND_TRAITS } from '../../base/kinds.ts';
import { mayHaveMovedApplication } from '../../operation/intent.ts';
import type { Operation } from '../../operation/operation.ts';
import { areUsersServed } from '../../plan/placement/user-state.ts';
import { diagnoseLatestUsers } from './doubts.ts';

/** Returns whether a failback has prepared home and touched nothing else, while the standby serves all users. */
export function canFailbackWait(operation: Operation): boolean {
  const { lostRegion, plan, steps } = operation;
  const users = diagnoseLatestUsers(operation);
  const isPrepared = steps.has('preflight') && !steps.has('fence') && steps.get('await-sync')?.outcome !== 'skipped';
  const isUnmoved = plan.database.method !== 'adopt' && !mayHaveMovedApplication(operation);
  const isServed = areUsersServed(users) && !users?.regions.includes(plan.to) && lostRegion === undefined;
  return KIND_TRAITS[plan.kind].needsSecondRound && isPrepared && isUnmoved && isServed;
}
