import { areUsersDown, areUsersServed } from '../plan/placement/user-state.ts';
import type { UsersObserved } from '../plan/placement/users.ts';
import { isMoveFromHome } from '../plan/plan.ts';
import { isRescueMove } from './entrances.ts';
import { findApprovedRound, type Operation } from './operation.ts';
import { findFirstUserStoppingAct, listUserObservations } from './users.ts';

export interface HomeRecovery {
  readonly since: string;
  /** True if home had recovered before, and failed again. */
  readonly hasRelapsed: boolean;
  /** False if a proxy hides which region serves the users. */
  readonly isLocated: boolean;
}

export const wasPlannedInOutage = ({ facts, plan }: Operation): boolean =>
  isMoveFromHome(plan) && areUsersDown(facts.users);

/** Returns whether the move began as a rescue, which home's recovery would still make needless. */
export const mayHomeRecover = (operation: Operation): boolean =>
  isMoveFromHome(operation.plan) &&
  [operation, ...operation.rounds].some(isRescueMove) &&
  operation.plan.database.method !== 'adopt' &&
  operation.noReturn === undefined &&
  findFirstUserStoppingAct(operation) === undefined;

/** Returns the recovery, if the reconciler has recorded that the plan's outage ended before the move interrupted users. */
export function findHomeRecovery(operation: Operation): HomeRecovery | undefined {
  const { facts, plan } = operation;
  if (!wasPlannedInOutage(operation) || !mayHomeRecover(operation)) return undefined;

  const observations = listUserObservations(operation).filter(({ at }) => at >= (facts.users?.at ?? ''));
  // While most writes fail, one passes by chance now and then.
  if (observations.some(({ writeWarning }) => writeWarning !== undefined)) return undefined;

  // A proxy may have left a lost home by itself.
  const mayBeHome = (regions: readonly string[]): boolean =>
    regions.length === 0 ? facts.verdict !== 'lost' : regions.includes(plan.from);
  const isServed = (users: UsersObserved): boolean =>
    areUsersServed(users) && !users.isNameClosed && users.writer !== plan.to && mayBeHome(users.regions);
  const first = observations[observations.findLastIndex((users) => !isServed(users)) + 1];
  const hasRelapsed = observations.slice(0, observations.findLastIndex(areUsersDown)).some(isServed);
  return first && { since: first.at, hasRelapsed, isLocated: first.regions.length > 0 };
}

/** Returns whether a person approved the plan in a dialog that showed home's recovery. */
export const isRecoveryAccepted = (operation: Operation): boolean =>
  findApprovedRound(operation)?.votes.some(({ sawRecovery }) => sawRecovery) === true;
