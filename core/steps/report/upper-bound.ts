import { needsWritesStopped } from '../../data/kinds.ts';
import type { Operation } from '../../engine/operation.ts';
import type { RecordedPlacement } from '../../engine/placement-history.ts';
import { findFirstUserStoppingAct, listUserImpactTimes } from '../../engine/users.ts';
import { addSeconds } from '../../plan/loss.ts';
import { isOutage, type UsersObserved } from '../../plan/users.ts';
import { getEarliestChangeTime, type TimeSpan } from './time-span.ts';

/** Returns the earliest start of the downtime of a move whose users were last seen served. Pure. */
export function getUpperBoundStart(
  operation: Operation,
  observations: readonly UsersObserved[],
  placements: readonly RecordedPlacement[],
  { draftAt, firstImpactAt }: { readonly draftAt: string; readonly firstImpactAt: string },
): string {
  // An outage between the plan and the first change counts too, from the observation before it.
  const earlierOutage = observations.find(
    (observation) => observation.at > draftAt && observation.at < firstImpactAt && isOutage(observation),
  );
  const possibleStarts = [
    earlierOutage && getEarliestStartSinceServed(earlierOutage.at, observations),
    getLastCertainlyServedAt(operation, observations, placements, firstImpactAt),
    operation.steps.get('promote-database')?.lastCancellation?.firstCalledAt,
    operation.plan.forced ? findUnobservedSince(observations, placements, firstImpactAt) : undefined,
  ];
  return getEarliestTime(firstImpactAt, possibleStarts);
}

/** Returns the time between the end of an earlier outage and Muster's first change, which an upper bound leaves out. */
export function listCertainlyServedSpans(
  operation: Operation,
  observations: readonly UsersObserved[],
  placements: readonly RecordedPlacement[],
): readonly TimeSpan[] {
  const [firstImpactAt = ''] = listUserImpactTimes(operation);
  const cancelledAt = operation.steps.get('promote-database')?.lastCancellation?.at ?? '';
  const beforeImpact = observations.filter(({ at }) => at > cancelledAt && at < firstImpactAt);
  const recovery = beforeImpact[beforeImpact.findLastIndex(isOutage) + 1];
  if (recovery === undefined) return [];
  const servedAt = getLastCertainlyServedAt(operation, observations, placements, firstImpactAt);
  return [{ from_ms: Date.parse(recovery.at), to_ms: Date.parse(servedAt) }];
}

/** Returns from when users may have failed unseen, if the watch could not tell after it had last seen them served. */
function findUnobservedSince(
  observations: readonly UsersObserved[],
  placements: readonly RecordedPlacement[],
  firstImpactAt: string,
): string | undefined {
  const servedAt = observations.findLast(({ at }) => at <= firstImpactAt)?.at ?? '';
  // The observations have every placement that tells.
  const nextPlacement = placements.find(({ placement: { at } }) => at > servedAt && at < firstImpactAt)?.placement;
  return nextPlacement && getEarliestStartSinceServed(nextPlacement.at, observations);
}

/** Returns the earliest start of an outage that was found at this time. It is after users were last seen served. */
function getEarliestStartSinceServed(foundAt: string, observations: readonly UsersObserved[]): string {
  const earliestStart = getEarliestChangeTime(foundAt);
  const lastServed = observations.findLast((observation) => observation.at < foundAt && !isOutage(observation));
  return lastServed === undefined || lastServed.at < earliestStart ? earliestStart : addSeconds(lastServed.at, 0.001);
}

const getEarliestTime = (upperLimit: string, times: readonly (string | undefined)[]): string =>
  times.reduce<string>((earliest, at) => (at && at < earliest ? at : earliest), upperLimit);

/** Returns the time of Muster's first change, or an earlier one if users may have failed already then. */
function getLastCertainlyServedAt(
  operation: Operation,
  observations: readonly UsersObserved[],
  placements: readonly RecordedPlacement[],
  firstImpactAt: string,
): string {
  const stoppingCall = findFirstUserStoppingAct(operation);
  const failureTimes = [
    stoppingCall?.wereUsersServed === false ? stoppingCall.at : undefined,
    // A fence may wait for minutes before its first call.
    observations.find((users) => users.at >= firstImpactAt && users.at < (stoppingCall?.at ?? '') && isOutage(users))
      ?.at,
    findUnrelatedOutageTime(operation, observations, firstImpactAt),
    findFailureTimeBeforeStop(operation, placements, firstImpactAt),
  ];
  return getEarliestTime(
    firstImpactAt,
    failureTimes.map((at) => at && getEarliestStartSinceServed(at, observations)),
  );
}

/**
 * Returns the time of the first observation after Muster's first change, if the old region failed its users then although
 * Muster had only changed DNS. That failure may have begun before the change.
 */
function findUnrelatedOutageTime(
  { plan, steps }: Operation,
  observations: readonly UsersObserved[],
  firstImpactAt: string,
): string | undefined {
  const next = observations.find(({ at }) => at >= firstImpactAt);
  if (next === undefined || !next.routedTo.includes(plan.from) || next.regions.includes(plan.from)) return undefined;
  const isOnlyDnsChanged = steps.get('switch-traffic')?.acts[0]?.at === firstImpactAt;
  return isOnlyDnsChanged && isOutage(next) ? next.at : undefined;
}

/**
 * Returns when the watch first looked after Muster's first change, if the old region failed then although Muster had not
 * stopped it. That failure may have begun before the change.
 */
function findFailureTimeBeforeStop(
  { plan, steps }: Operation,
  placements: readonly RecordedPlacement[],
  firstImpactAt: string,
): string | undefined {
  const nextPlacement = placements.find(({ placement }) => placement.at >= firstImpactAt)?.placement;
  const frontDoor = nextPlacement?.regions[plan.from]?.frontDoor;
  if (nextPlacement === undefined || frontDoor?.known !== true || frontDoor.value.result === 'ok') return undefined;
  const stoppedAt = steps.get(needsWritesStopped(plan) || plan.forced ? 'fence' : 'stop-writes')?.acts[0]?.at;
  return stoppedAt !== undefined && stoppedAt <= frontDoor.at ? undefined : nextPlacement.at;
}
