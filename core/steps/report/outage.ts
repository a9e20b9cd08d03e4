import { compareByTime } from '../../base/order.ts';
import type { Operation } from '../../engine/operation.ts';
import type { RecordedPlacement } from '../../engine/placement-history.ts';
import type { Outage } from '../../engine/report.ts';
import { getStepData } from '../../engine/step-data.ts';
import { listUserImpactTimes, listUserObservations } from '../../engine/users.ts';
import { isOutage, summarizeUsers, type UsersObserved } from '../../plan/users.ts';
import { verify } from '../verify/definition.ts';
import { getAwsWait_s } from './aws-share.ts';
import { listHiddenRecoverySpans } from './hidden-recovery.ts';
import { listRecoveredOldWriterObservations } from './recovered-old-writer.ts';
import { getEarliestChangeTime, mergeSpans, OBSERVATION_INTERVAL_MS, type TimeSpan } from './time-span.ts';
import { getUpperBoundStart, listCertainlyServedSpans } from './upper-bound.ts';

/** What the watch adds to an operation's own observations. */
export interface WatchRecords {
  /** Oldest first. */
  readonly placements: readonly RecordedPlacement[];
  /** When it told people of the outage. */
  readonly notifiedAt?: string | undefined;
}

type OutageStart = Pick<Outage, 'since' | 'bound'>;

/** `switch-traffic` ends up to so long after the last resolver has changed: a pause, a question and a write to the ledger. */
const ROUTING_DETECTION_DELAY_MS = 6_000;

/**
 * Returns how long users could not write, from the observations of where the application was, and where the time went.
 * Muster cannot see the very last write that was served, so `bound` says on which side of the truth the figure is.
 * Returns null if Muster did not see when users could write again. Pure.
 */
export function measureOutage(
  operation: Operation,
  watchRecords: WatchRecords = { placements: [] },
  homeAnsweredAt?: string,
): Outage | null {
  const verifiedWriteAt = getStepData(operation, verify)?.writtenAt;
  const observations = mergeUserObservations(operation, watchRecords).filter(
    ({ at }) => verifiedWriteAt != null && at < verifiedWriteAt,
  );
  const observedStart = findOutageStart(operation, observations, watchRecords.placements);
  if (verifiedWriteAt == null || observedStart === undefined || verifiedWriteAt < observedStart.since) return null;
  const isEndObserved = !wereUsersUnobservedAtEnd(operation, observations);
  const { placements } = watchRecords;
  const unobservedRecoveries = listUnobservedRecoveries(operation, observations, placements);
  const hasUnobservedRecovery = unobservedRecoveries.some(({ at }) => at > observedStart.since);
  const outageStart: OutageStart = !isEndObserved
    ? toUpperBound(observedStart)
    : { ...observedStart, ...(hasUnobservedRecovery && observedStart.bound === 'seen' && { bound: 'at-least' }) };
  const { since, bound } = outageStart;
  const isUpperBound = bound === 'at-most';
  const duringOutage = observations.filter(({ at }) => at >= since);
  const lastUnservedAt = isUpperBound
    ? verifiedWriteAt
    : getLastUnservedAt(operation, duringOutage, outageStart, verifiedWriteAt, isEndObserved);
  const hiddenSpans =
    bound === 'at-least'
      ? listHiddenRecoverySpans(operation, { userObservations: observations, placements, homeAnsweredAt })
      : [];
  const servedSpans = isUpperBound
    ? listCertainlyServedSpans(operation, duringOutage, placements)
    : mergeSpans([
        ...listServedSpans(operation, duringOutage, {
          ...outageStart,
          until: lastUnservedAt,
          unobservedRecoveries,
        }),
        ...hiddenSpans,
      ]);
  const wasNotifiedInOutage =
    bound === 'seen' && watchRecords.notifiedAt !== undefined && watchRecords.notifiedAt >= since;
  const outage = {
    ...outageStart,
    until: verifiedWriteAt,
    ...splitOutageIntoPhases(
      operation,
      { since, until: lastUnservedAt, servedSpans },
      wasNotifiedInOutage ? watchRecords.notifiedAt : undefined,
    ),
  };
  return { ...outage, aws_s: getAwsWait_s(operation, outage) };
}

export const getTotalOutage_s = ({ noticing_s = 0, deciding_s, approval_s, muster_s }: Outage): number =>
  noticing_s + deciding_s + approval_s + muster_s;

function mergeUserObservations(operation: Operation, { placements }: WatchRecords): readonly UsersObserved[] {
  const oldWriterObservations = listRecoveredOldWriterObservations(operation, placements);
  // The reconciler keeps too little of what it observed to tell a woken writer from none.
  const isSuperseded = ({ at, writer }: UsersObserved): boolean =>
    writer === null && oldWriterObservations.some((observation) => isWithinObservationInterval(observation.at, at));
  const watchObservations = placements
    .filter(({ placement }) => !oldWriterObservations.some(({ at }) => at === placement.at))
    .map(({ placement }) => summarizeUsers(placement));
  return [
    ...watchObservations,
    ...oldWriterObservations,
    ...listUserObservations(operation).filter((observation) => !isSuperseded(observation)),
  ]
    .filter(({ canWrite }) => canWrite !== 'unknown')
    .toSorted(compareByTime);
}

const isWithinObservationInterval = (from: string, at: string): boolean =>
  at >= from && Date.parse(at) - Date.parse(from) <= OBSERVATION_INTERVAL_MS;

/** Returns when the outage began that this move ends. Undefined if it is not known, or if there is none yet. */
export function findOutageStart(
  operation: Operation,
  observations: readonly UsersObserved[] = mergeUserObservations(operation, { placements: [] }),
  placements: readonly RecordedPlacement[] = [],
): OutageStart | undefined {
  const { plan, request } = operation;
  const [firstImpactAt] = listUserImpactTimes(operation);
  const findIndexAsOf = (at: string | undefined): number =>
    observations.findLastIndex((observation) => at === undefined || observation.at <= at);
  const draftIndex = findIndexAsOf(request.choices[0]?.facts.observedAt);
  // Route 53 may have ended the outage before people asked. Muster's own changes interrupt no one then.
  const wereUsersMovedAlready = plan.forced && observations[draftIndex]?.regions.join() === plan.to;
  const candidateIndexes = wereUsersMovedAlready
    ? [observations.findLastIndex((observation, index) => index < draftIndex && observation.regions.join() !== plan.to)]
    : [draftIndex, findIndexAsOf(firstImpactAt)];
  const outageIndex = candidateIndexes.find(
    (index) => observations[index] !== undefined && isOutage(observations[index]),
  );
  if (outageIndex === undefined) {
    if (wereUsersMovedAlready || firstImpactAt === undefined) return undefined;
    // A region that was lost meanwhile may have failed its users before Muster's first change.
    const wasRegionLostMeanwhile = plan.forced && !request.choices.some((choice) => choice.plan.forced);
    const wasLostUnobserved =
      operation.facts.verdict === 'lost' &&
      listUserObservations(operation).length > 0 &&
      findIndexAsOf(firstImpactAt) < 0;
    if (wasRegionLostMeanwhile || wasLostUnobserved) return { since: firstImpactAt, bound: 'seen' };
    const draftAt = observations[draftIndex]?.at ?? '';
    return {
      since: getUpperBoundStart(operation, observations, placements, { draftAt, firstImpactAt }),
      bound: 'at-most',
    };
  }
  const lastServedIndex = observations.findLastIndex(
    (observation, index) => index < outageIndex && !isOutage(observation),
  );
  const since = observations[lastServedIndex + 1]?.at ?? '';
  const lastBeforeGap = placements.findLast(
    (record, index) =>
      record.placement.at >= since &&
      record.placement.at < (observations[outageIndex]?.at ?? '') &&
      isNewOutageAfterGap(record, placements[index + 1]),
  );
  const firstAfterGap = lastBeforeGap && observations.find(({ at }) => at > lastBeforeGap.placement.at);
  if (firstAfterGap !== undefined) return { since: firstAfterGap.at, bound: 'at-least' };
  // A record knows the start of its outage, however long ago that was. The oldest one may be younger than the plan.
  const coveringOutage = placements.find(({ placement: { at } }) =>
    lastServedIndex < 0 ? at >= since : at === since,
  )?.outage;
  const recordedOutage = coveringOutage !== undefined && coveringOutage.since <= since ? coveringOutage : undefined;
  if (recordedOutage !== undefined)
    return { since: recordedOutage.since, bound: recordedOutage.isUnobservedBefore ? 'at-least' : 'seen' };
  // The plan may have found the outage before a watch that had not run for a while.
  const hadWatchGap = placements.find(({ placement }) => placement.at >= since)?.outage?.isUnobservedBefore === true;
  return { since, bound: lastServedIndex < 0 || hadWatchGap ? 'at-least' : 'seen' };
}

/** Users may have been served during a gap of the watch. Only a region that is lost on both sides speaks against that. */
const isNewOutageAfterGap = (before: RecordedPlacement, after: RecordedPlacement | undefined): boolean =>
  after?.outage?.isUnobservedBefore === true &&
  after.outage.since !== before.outage?.since &&
  !Object.keys(before.lostSince).some((region) => region in after.lostSince);

/** Returns whether Muster could not see the users for a time before they were found in the new region. */
function wereUsersUnobservedAtEnd(operation: Operation, observations: readonly UsersObserved[]): boolean {
  const routedAt = operation.steps.get('switch-traffic')?.endedAt;
  const lastBeforeRouting = observations.findLast(({ at }) => routedAt !== undefined && at < routedAt);
  if (routedAt === undefined || lastBeforeRouting === undefined || !isOutage(lastBeforeRouting)) return false;
  const firstUnknown = listUserObservations(operation).find(
    ({ at, canWrite }) => at > lastBeforeRouting.at && canWrite === 'unknown',
  );
  return firstUnknown !== undefined && Date.parse(routedAt) - Date.parse(firstUnknown.at) > OBSERVATION_INTERVAL_MS;
}

/** Returns the observations that found users served after a time in which Muster did not see them. */
function listUnobservedRecoveries(
  operation: Operation,
  observations: readonly UsersObserved[],
  placements: readonly RecordedPlacement[],
): readonly UsersObserved[] {
  return observations.filter((observation, index) => {
    const previous = observations[index - 1];
    if (previous === undefined || !isOutage(previous) || isOutage(observation)) return false;
    // A watch that runs records every minute of an outage.
    const hadWatchGap = placements.length > 0 && !isWithinObservationInterval(previous.at, observation.at);
    if (hadWatchGap && isSpontaneousRecovery(operation, observation)) return true;
    return listUserObservations(operation).some(
      ({ at, canWrite }) =>
        canWrite === 'unknown' &&
        at > previous.at &&
        Date.parse(observation.at) - Date.parse(at) > OBSERVATION_INTERVAL_MS,
    );
  });
}

/** Returns whether users are served without Muster's doing, so that no step tells since when. */
function isSpontaneousRecovery(operation: Operation, { at, regions }: UsersObserved): boolean {
  const [firstImpactAt = operation.steps.get('switch-traffic')?.endedAt ?? at] = listUserImpactTimes(operation);
  const { forced, from } = operation.plan;
  return at < firstImpactAt || (forced && regions.includes(from));
}

/** An estimate needs both ends. */
const toUpperBound = (start: OutageStart): OutageStart =>
  start.bound === 'seen' ? { since: getEarliestChangeTime(start.since), bound: 'at-most' } : start;

/** Returns the last instant at which users could not write. They write some time before `verify` does. */
function getLastUnservedAt(
  { plan, steps }: Operation,
  observations: readonly UsersObserved[],
  { since, bound }: OutageStart,
  until: string,
  isEndObserved: boolean,
): string {
  const latest = observations.at(-1);
  const trafficStep = steps.get('switch-traffic');
  // Users who were there before the step looked could write as soon as everything else was ready.
  const wereUsersRoutedEarlier = latest?.routedTo.includes(plan.to) === true || trafficStep?.outcome !== 'done';
  const routedAt_ms = Date.parse(trafficStep?.endedAt ?? until) - ROUTING_DETECTION_DELAY_MS;
  const writableAt_ms = Date.parse(steps.get('promote-database')?.endedAt ?? since) - ROUTING_DETECTION_DELAY_MS;
  const lowerBounds_ms = [
    Date.parse(observations.findLast(isOutage)?.at ?? since),
    // An estimate takes the likely end, and a lower bound the earliest.
    ...(isEndObserved
      ? [wereUsersRoutedEarlier && bound === 'at-least' ? routedAt_ms - OBSERVATION_INTERVAL_MS : routedAt_ms]
      : []),
    steps.get('promote-database')?.outcome === 'done' ? writableAt_ms : 0,
  ];
  return new Date(Math.min(Math.max(...lowerBounds_ms), Date.parse(until))).toISOString();
}

interface OutageExtent extends OutageStart {
  readonly until: string;
  readonly unobservedRecoveries: readonly UsersObserved[];
}

/**
 * Returns when users were served in between. For a lower bound, a span begins with the observation before. For an
 * estimate, it begins halfway between the two. Once Muster moves users, its steps tell more than that.
 */
function listServedSpans(
  operation: Operation,
  observations: readonly UsersObserved[],
  { since, bound, until, unobservedRecoveries }: OutageExtent,
): readonly TimeSpan[] {
  const [firstImpactAt = until] = listUserImpactTimes(operation);
  const spans: TimeSpan[] = [];
  let lastUnservedAt_ms = Date.parse(since);
  let servedFrom_ms: number | undefined;
  const estimateRecoveryAt_ms = (observation: UsersObserved): number => {
    const at_ms = Date.parse(observation.at);
    if (unobservedRecoveries.includes(observation)) return lastUnservedAt_ms;
    if (bound === 'at-least') return Math.max(lastUnservedAt_ms, at_ms - OBSERVATION_INTERVAL_MS);
    return observation.at < firstImpactAt ? (lastUnservedAt_ms + at_ms) / 2 : at_ms;
  };
  for (const observation of observations) {
    if (!isOutage(observation)) {
      servedFrom_ms ??= estimateRecoveryAt_ms(observation);
      continue;
    }
    const at_ms = Date.parse(observation.at);
    if (servedFrom_ms !== undefined) spans.push({ from_ms: servedFrom_ms, to_ms: at_ms });
    [servedFrom_ms, lastUnservedAt_ms] = [undefined, at_ms];
  }
  return servedFrom_ms === undefined ? spans : [...spans, { from_ms: servedFrom_ms, to_ms: Date.parse(until) }];
}

/**
 * Returns the parts in whole seconds that add up to the whole. Later questions to people count as approval too. The
 * rest is Muster's and AWS's.
 */
function splitOutageIntoPhases(
  { request: { requestedAt }, rounds }: Operation,
  {
    since,
    until,
    servedSpans,
  }: { readonly since: string; readonly until: string; readonly servedSpans: readonly TimeSpan[] },
  notifiedAt: string | undefined,
): Pick<Outage, 'noticing_s' | 'deciding_s' | 'approval_s' | 'muster_s'> {
  const getDowntimeUntil_s = (at: string): number => {
    const at_ms = clampTime_ms(at, since, until);
    const served_ms = servedSpans.reduce(
      (sum_ms, span) => sum_ms + Math.max(0, Math.min(at_ms, span.to_ms) - Math.max(span.from_ms, Date.parse(since))),
      0,
    );
    return Math.round((at_ms - Date.parse(since) - served_ms) / 1000);
  };
  const untilRequest_s = getDowntimeUntil_s(requestedAt ?? since);
  // A requester who was faster than the watch had noticed the outage already.
  const noticing_s = notifiedAt === undefined ? 0 : Math.min(getDowntimeUntil_s(notifiedAt), untilRequest_s);
  const approval_s = rounds.reduce((sum_s, { round, askedAt, decision }) => {
    // If an approval of a fallback was not given, the question cost no time, because AWS went on meanwhile.
    if (round > 1 && decision?.outcome !== 'approved') return sum_s;
    const from = round === 1 ? (requestedAt ?? askedAt) : askedAt;
    return sum_s + getDowntimeUntil_s(decision?.at ?? until) - getDowntimeUntil_s(from);
  }, 0);
  return {
    ...(notifiedAt === undefined ? {} : { noticing_s }),
    deciding_s: untilRequest_s - noticing_s,
    approval_s,
    muster_s: getDowntimeUntil_s(until) - untilRequest_s - approval_s,
  };
}

const clampTime_ms = (at: string, earliest: string, latest: string): number =>
  Date.parse(at < earliest ? earliest : at > latest ? latest : at);
