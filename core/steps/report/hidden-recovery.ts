import { compareByTime } from '../../base/order.ts';
import type { Operation } from '../../engine/operation.ts';
import type { RecordedPlacement } from '../../engine/placement-history.ts';
import { listUserImpactTimes } from '../../engine/users.ts';
import type { UsersObserved } from '../../plan/users.ts';
import { getEarliestChangeTime, type TimeSpan } from './time-span.ts';

interface OldRegionState {
  readonly at: string;
  readonly state: 'lost' | 'awake' | 'fenced';
}

interface RecoveryEvidence {
  /** Oldest first. */
  readonly userObservations: readonly UsersObserved[];
  readonly placements: readonly RecordedPlacement[];
  /** When the report found that a lost home had answered. */
  readonly homeAnsweredAt?: string | undefined;
}

/**
 * Returns when the old region may have served users although no observation shows it, because Muster's own changes hide
 * it. A lower bound leaves this time out. The last span may have no end. Pure.
 */
export function listHiddenRecoverySpans(operation: Operation, evidence: RecoveryEvidence): readonly TimeSpan[] {
  const [firstImpactAt] = listUserImpactTimes(operation);
  const { userObservations } = evidence;
  if (firstImpactAt === undefined || userObservations.length === 0) return [];
  const states = listOldRegionStates(operation, evidence);
  const wasLost = states.findLast(({ at }) => at <= firstImpactAt)?.state === 'lost';
  return [
    ...(wasLost ? [] : listSpansAroundFirstChange(userObservations, firstImpactAt)),
    ...listRecoveredHomeSpans(states, firstImpactAt),
  ].filter((span) => !hadUsersLeft(operation, userObservations, span));
}

/** A region that failed its users may have recovered just before Muster stopped it. */
function listSpansAroundFirstChange(observations: readonly UsersObserved[], firstImpactAt: string): TimeSpan[] {
  const observationBefore = observations.findLast(({ at }) => at <= firstImpactAt);
  const observationAfter = observations.find(({ at }) => at > firstImpactAt);
  if (observationBefore === undefined) return [];
  const to_ms = Date.parse(observationAfter?.at ?? firstImpactAt);
  return [{ from_ms: getLastObservedTime_ms(observationBefore.at, firstImpactAt), to_ms }];
}

/** A lost home wakes with its old writer. That takes writes, whatever RDS shows, until home is fenced or lost again. */
function listRecoveredHomeSpans(states: readonly OldRegionState[], firstImpactAt: string): TimeSpan[] {
  return states.flatMap(({ at, state }, index) => {
    const previous = states[index - 1];
    if (previous?.state !== 'lost' || state === 'lost' || at <= firstImpactAt) return [];
    const endState = states.slice(index).find((later) => later.state !== 'awake');
    const to_ms = endState === undefined ? Number.POSITIVE_INFINITY : Date.parse(endState.at);
    return [{ from_ms: getLastObservedTime_ms(previous.at, at), to_ms }];
  });
}

/** The reconciler records only changes, so it has observed the old state for longer than its record says. */
const getLastObservedTime_ms = (recordedAt: string, changedAt: string): number =>
  Math.max(Date.parse(recordedAt), Date.parse(getEarliestChangeTime(changedAt)));

/** Users reach neither the old region nor its writer once DNS and the database have both moved. */
function hadUsersLeft({ plan }: Operation, observations: readonly UsersObserved[], { from_ms }: TimeSpan): boolean {
  const latest = observations.findLast(({ at }) => Date.parse(at) <= from_ms);
  return latest?.routedTo.join() === plan.to && latest.writer === plan.to;
}

/** Returns what the plan, the watch, the reconciler and the report saw of the region that is left, oldest first. */
function listOldRegionStates(
  { facts, home, plan }: Operation,
  { placements, homeAnsweredAt }: RecoveryEvidence,
): readonly OldRegionState[] {
  if (!plan.forced) return [];
  const wasPlannedAsLost = facts.verdict === 'lost';
  return [
    ...(wasPlannedAsLost ? [{ at: facts.observedAt, state: 'lost' } as const] : []),
    ...placements.map(({ placement: { at, regions }, lostSince }): OldRegionState => {
      const frontDoor = regions[plan.from]?.frontDoor;
      const isFenced = frontDoor?.known === true && frontDoor.value.result === 'fenced';
      return { at, state: plan.from in lostSince ? 'lost' : isFenced ? 'fenced' : 'awake' };
    }),
    // The reconciler calls home lost also if only the fence's calls get no answer.
    ...home.states
      .filter(({ state }) => state !== 'lost' || wasPlannedAsLost)
      .map(
        ({ at, state }): OldRegionState => ({ at, state: state === 'lost' || state === 'fenced' ? state : 'awake' }),
      ),
    ...(homeAnsweredAt === undefined ? [] : [{ at: homeAnsweredAt, state: 'awake' } as const]),
  ].toSorted(compareByTime);
}
