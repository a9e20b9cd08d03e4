import { compareByTime } from '../../base/order.ts';
import type { RecordedPlacement } from '../../evidence/placement-history.ts';
import type { Operation } from '../../operation/operation.ts';
import { getMilestones, hasPassed } from './milestones.ts';
import { OBSERVATION_GAP_MS } from './readings.ts';

export interface Interval {
  readonly from_ms: number;
  readonly to_ms: number;
}

/** Observations that the move's own ledger events do not contain. */
export interface OutsideEvidence {
  /** The watch's records, oldest first. */
  readonly placements: readonly RecordedPlacement[];
  /** When the report found that a lost home had answered. */
  readonly homeAnsweredAt?: string | undefined;
}

/** Returns the intervals in which the old region may have served users unobserved, because the move masked it. */
export function listHiddenRecoveries(move: Operation, evidence: OutsideEvidence): readonly Interval[] {
  const {
    changes_ms: [firstChange_ms = Infinity],
    writerMoved_ms,
  } = getMilestones(move);
  const states = listOldRegionStates(move, evidence).map(({ at, state }) => ({ at_ms: Date.parse(at), state }));
  // A lost home recovers with its old writer still running. Tasks of either region may write to it, whatever RDS shows.
  const wakings = states.flatMap(({ at_ms, state }, index) => {
    const previous = states[index - 1];
    if (previous?.state !== 'lost' || state === 'lost' || at_ms <= firstChange_ms) return [];
    const end = states.slice(index).find((later) => later.state === 'lost' || later.state === 'fenced');
    const writerStopped_ms = end?.state === 'fenced' && hasPassed(writerMoved_ms) ? writerMoved_ms : 0;
    return {
      from_ms: Math.max(previous.at_ms, at_ms - OBSERVATION_GAP_MS),
      to_ms: Math.max(end?.at_ms ?? Infinity, writerStopped_ms),
    };
  });
  const before = states.findLast(({ at_ms }) => at_ms <= firstChange_ms);
  if (before === undefined || before.state === 'lost') return wakings;
  // A region that failed its users may have recovered just before Muster stopped it.
  const after_ms = states.find(({ at_ms }) => at_ms > firstChange_ms)?.at_ms ?? Infinity;
  return [
    ...wakings,
    {
      from_ms: Math.max(before.at_ms, firstChange_ms - OBSERVATION_GAP_MS),
      to_ms: Math.min(after_ms, firstChange_ms + OBSERVATION_GAP_MS / 2),
    },
  ];
}

/**
 * Returns the intervals around the return of a lost target that users never left. It may have served them between two
 * observations, until the fence of the earlier move stopped it.
 */
export const listTargetWakings = ({ plan: { to } }: Operation, { placements }: OutsideEvidence): readonly Interval[] =>
  placements.flatMap(({ lostSince, placement }, index) => {
    const previous = placements[index - 1];
    const hasWoken = previous !== undefined && to in previous.lostSince && !(to in lostSince);
    if (!hasWoken || !placement.dns.known || !placement.dns.value.includes(to)) return [];
    const at_ms = Date.parse(placement.at);
    return {
      from_ms: Math.max(Date.parse(previous.placement.at), at_ms - OBSERVATION_GAP_MS),
      to_ms: at_ms + OBSERVATION_GAP_MS / 2,
    };
  });

function listOldRegionStates(
  { facts, home, plan }: Operation,
  { placements, homeAnsweredAt }: OutsideEvidence,
): readonly { readonly at: string; readonly state: string }[] {
  return [
    { at: facts.observedAt, state: facts.verdict },
    ...placements.map(({ placement: { at, regions }, lostSince }) => {
      const frontDoor = regions[plan.from]?.frontDoor;
      const isFenced = frontDoor?.known === true && frontDoor.value.result === 'fenced';
      return { at, state: plan.from in lostSince ? 'lost' : isFenced ? 'fenced' : 'awake' };
    }),
    // The reconciler also records `lost` when only its fence calls time out. Trust that state only if the plan agrees.
    ...home.states.filter(({ state }) => state !== 'lost' || facts.verdict === 'lost'),
    ...(homeAnsweredAt === undefined ? [] : [{ at: homeAnsweredAt, state: 'awake' }]),
  ].toSorted(compareByTime);
}
