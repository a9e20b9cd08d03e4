import type { Operation } from '../../engine/operation.ts';
import { getMilestones } from './milestones.ts';
import { type Interval, listHiddenRecoveries, type OutsideEvidence } from './old-region.ts';
import { type Access, listReadings, OBSERVATION_GAP_MS, type Reading } from './readings.ts';

export interface Span extends Interval {
  readonly access: Access;
}

/** Returns what is known of users, without gaps, from their last service before the plan until the verified write. */
export function buildTimeline(move: Operation, evidence: OutsideEvidence): readonly Span[] {
  const { changes_ms } = getMilestones(move);
  const requested_ms = Date.parse(move.request.requestedAt ?? move.request.draftedAt);
  const hiddenRecoveries = listHiddenRecoveries(move, evidence);
  const readings = dropEarlierReadings(listReadings(move, evidence.placements), move);
  // Muster's own changes may stop users between two observations.
  const hiddenOutages = changes_ms.map((from_ms) => ({ from_ms, to_ms: from_ms + OBSERVATION_GAP_MS }));
  return readings.flatMap((before, index): readonly Span[] => {
    const after = readings[index + 1] ?? before;
    const { at_ms, access, hasArrived = false } = before;
    const isUnchanged = access === after.access && (access === 'down' || hasArrived === (after.hasArrived ?? false));
    // From the request on, the reconciler would have recorded an earlier change.
    const lastSeen_ms = after.at_ms - OBSERVATION_GAP_MS > requested_ms ? after.at_ms - OBSERVATION_GAP_MS : at_ms;
    const hiddenStarts_ms = (hasArrived ? [] : access === 'down' ? hiddenRecoveries : hiddenOutages)
      .filter(({ to_ms }) => to_ms > at_ms)
      .map(({ from_ms }) => from_ms);
    const knownUntil_ms = Math.max(at_ms, Math.min(isUnchanged ? after.at_ms : lastSeen_ms, ...hiddenStarts_ms));
    return [
      { from_ms: at_ms, to_ms: knownUntil_ms, access },
      { from_ms: knownUntil_ms, to_ms: after.at_ms, access: 'unknown' },
    ];
  });
}

/** An outage that was over before the plan is not the move's, unless Route 53 ended it by moving the users. */
function dropEarlierReadings(readings: readonly Reading[], { plan, request }: Operation): readonly Reading[] {
  const lastBeforePlan = readings.findLastIndex(
    ({ at_ms, hasArrived }) => at_ms <= Date.parse(request.draftedAt) && !(plan.forced && hasArrived),
  );
  const lastServed = readings.findLastIndex(({ access }, index) => index <= lastBeforePlan && access === 'served');
  return readings.slice(
    Math.max(
      0,
      lastServed,
      readings.findIndex(({ access }) => access !== 'unknown'),
    ),
  );
}

/** Returns the downtime until an instant. A share of 0 of the unknown time gives the lower bound, and 1 the upper one. */
export function sumDowntime_s(timeline: readonly Span[], unknownShare: number, until_ms = Infinity): number {
  const shares = { served: 0, unknown: unknownShare, down: 1 };
  const total_ms = timeline.reduce(
    (sum_ms, { from_ms, to_ms, access }) => sum_ms + shares[access] * Math.max(0, Math.min(to_ms, until_ms) - from_ms),
    0,
  );
  return Math.round(total_ms / 1000);
}
