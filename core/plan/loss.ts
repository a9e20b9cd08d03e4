import type { DatabaseObserved, LagPoint } from '../aws/topology.ts';
import { known, type Observed, unknown } from '../base/observed.ts';
import type { HomeVerdict } from './home.ts';

/**
 * How much data a forced move may lose: the writes that home confirmed and the new writer does not have. The bound that
 * people approve, the one that is checked after the approval, and the one in the report all use the same formula:
 *
 *     bound = wroteUntil - replicatedUntil
 *
 * `replicatedUntil`: the standby certainly has everything that home had written until then.
 * AuroraGlobalDBReplicationLag is a maximum over the minute that begins at its timestamp. So a data point at t with the
 * value L proves everything until t - L. If it is `age` old when it is read at T, that is T - age - L, and the bound
 * until T is age + L. Copied data stays copied. So the latest `replicatedUntil` of several checks counts, and a check
 * without a data point changes nothing.
 *
 * `wroteUntil`: the latest time at which home can have written.
 * - If home answers, it may write until the move is called. While data points come, a new one replaces the old one each
 *   minute, so the bound varies by a minute and does not grow. Without new ones, it grows with the time that people take.
 * - If home was silent in every part (front door, control plane, database) for the plan and again after the approval, it
 *   is the end of the first check in that unbroken row, which is usually the watch's. The time that people take adds nothing.
 * - In a report, it can also be the time when home's tasks were seen stopped, if nothing in the standby could still write
 *   to the old writer.
 * - In all other cases there is no bound, and the text says so.
 */

/** A check gives home 3 s. Home may have written until the end of the check that found it silent. */
const PROBE_TIMEOUT_S = 3;
/** CloudWatch has a data point a minute. */
const METRIC_PERIOD_S = 60;
/** If the newest data point is older than this, no newer one came. CloudWatch shows one a minute or two late. */
export const MAX_METRIC_AGE_S = 180;
/** Time for people to approve while the bound grows. After that, they are asked again. */
export const APPROVAL_ALLOWANCE_S = 300;

/** Returns the replication lag, or why it is unknown. `database` is undefined if there is none. */
export const getReplicationLag = (database: Observed<DatabaseObserved> | undefined): Observed<LagPoint> =>
  database === undefined ? unknown('there is no database') : database.known ? database.value.lag : database;

/** `2026-11-20T23:14:00.000Z`, so many seconds later. */
export const addSeconds = (at: string, seconds: number): string =>
  new Date(Date.parse(at) + seconds * 1000).toISOString();

/** Until when the standby certainly has everything, from a lag that was read at an instant (UTC, ISO 8601). */
export function getReplicatedUntil(lag: Observed<LagPoint>, readAt: string): Observed<string> {
  if (!lag.known) return lag;
  return known(addSeconds(readAt, -(lag.value.age_s + lag.value.lag_ms / 1000)));
}

/** Returns whether home wrote after that instant although it was silent. The standby has received such a write. */
export function hasReplicatedWriteAfter(instant: string, lag: Observed<LagPoint>, readAt: string): boolean {
  // A replica's 0 may only mean that nothing arrives. Any other value dates a real commit.
  if (!lag.known || lag.value.newest_ms === 0) return false;
  const { age_s, lag_ms, newest_ms = lag_ms } = lag.value;
  return addSeconds(readAt, -(age_s + newest_ms / 1000)) > instant;
}

const canMetricOutliveSource = (lag: Observed<LagPoint>): boolean => lag.known && lag.value.newest_ms !== undefined;

/** Returns until when the standby has everything by a later check than the plan's, or else by the plan's own. */
export function getLatestReplicatedUntil(
  atPlan: PlanObservation,
  lag: Observed<LagPoint>,
  at: string,
): Observed<string> {
  const untilAtPlan = getReplicatedUntil(atPlan.lag, atPlan.observedAt);
  return atPlan.verdict === 'lost' && canMetricOutliveSource(lag)
    ? untilAtPlan
    : pickLatestReplicatedUntil(untilAtPlan, getReplicatedUntil(lag, at));
}

/** Returns the latest of several checks, because copied data stays copied. */
export function pickLatestReplicatedUntil(
  first: Observed<string>,
  ...others: readonly Observed<string>[]
): Observed<string> {
  return others.reduce((best, candidate) => {
    if (!candidate.known) return best;
    return best.known && best.value >= candidate.value ? best : candidate;
  }, first);
}

export const computeLossBound_s = (replicatedUntil: Observed<string>, wroteUntil: string): Observed<number> =>
  replicatedUntil.known
    ? known(Math.max(0, (Date.parse(wroteUntil) - Date.parse(replicatedUntil.value)) / 1000))
    : replicatedUntil;

/** Returns the latest time at which home can write, as a plan made at `at` must assume. */
function estimateLastWriteAt(verdict: HomeVerdict, lag: Observed<LagPoint>, at: string): string {
  if (verdict === 'lost') return addSeconds(at, PROBE_TIMEOUT_S);
  const isLagFresh = lag.known && lag.value.age_s <= MAX_METRIC_AGE_S;
  return addSeconds(at, isLagFresh ? METRIC_PERIOD_S : APPROVAL_ALLOWANCE_S);
}

/** Returns the loss that a plan made at `at` shows, if it is called in time. */
export const estimateForcedLoss_s = (
  verdict: HomeVerdict,
  lag: Observed<LagPoint>,
  at: string,
  lostSince?: string,
): Observed<number> =>
  computeLossBound_s(getReplicatedUntil(lag, at), estimateLastWriteAt(verdict, lag, lostSince ?? at));

/** The check that a plan is based on. */
export interface PlanObservation {
  readonly verdict: HomeVerdict;
  readonly lag: Observed<LagPoint>;
  /** UTC, ISO 8601. */
  readonly observedAt: string;
  readonly lostSince?: string;
}

/** `not-asked`: the plan does not rest on home's silence, or Muster had no credentials to ask. */
export type HomeResponse = 'silent' | 'answered' | 'not-asked';

/** The check after the approval. */
export interface PreflightObservation {
  readonly at: string;
  readonly lag: Observed<LagPoint>;
  readonly home: HomeResponse;
}

/**
 * Returns since when home was silent in both checks. Undefined if it was not, or if it still wrote data. Users who
 * reach a home that Muster cannot see may still be served by it.
 */
export function findHomeSilentSince(atPlan: PlanObservation, preflight: PreflightObservation): string | undefined {
  if (atPlan.verdict !== 'lost' || preflight.home !== 'silent') return undefined;
  const checkEndTimes = [atPlan.lostSince ?? atPlan.observedAt, atPlan.observedAt].map((at) =>
    addSeconds(at, PROBE_TIMEOUT_S),
  );
  return checkEndTimes.find((endedAt) => !hasReplicatedWriteAfter(endedAt, preflight.lag, preflight.at));
}

/** Returns what may be lost if the move is called now. The standby keeps what it had at the first check. */
export function computeCurrentLossBound_s(atPlan: PlanObservation, preflight: PreflightObservation): Observed<number> {
  const replicatedUntil = getLatestReplicatedUntil(atPlan, preflight.lag, preflight.at);
  return computeLossBound_s(replicatedUntil, findHomeSilentSince(atPlan, preflight) ?? preflight.at);
}

/** What is known at the end of a forced move. */
export interface ForcedMoveFacts {
  readonly from: string;
  /** Until when the new writer certainly has everything. */
  readonly replicatedUntil: Observed<string>;
  /** Since when home was silent in every check, including the last one. Undefined if it was not. */
  readonly silentSince: string | undefined;
  /** Since when Muster saw nothing of the application run at home. */
  readonly fencedAt: string | undefined;
  /** Why something in the standby could write to the old writer. Undefined if nothing could. */
  readonly whyCrossRegionWrites: string | undefined;
}

/** The most that was lost, and how Muster knows that. */
export interface ReportedLoss {
  /** Null if it was not measured, or if nothing limits it. */
  readonly rpo_s: number | null;
  readonly isUnbounded?: true;
  readonly how: string;
}

export function computeReportedLoss(move: ForcedMoveFacts): ReportedLoss {
  const { from, replicatedUntil, fencedAt, whyCrossRegionWrites } = move;
  if (!replicatedUntil.known) return { rpo_s: null, how: `not measured: ${replicatedUntil.why}` };
  const wroteUntil = move.silentSince ?? fencedAt;
  if (wroteUntil === undefined) {
    return {
      rpo_s: null,
      isUnbounded: true,
      how: `not bounded: ${from} was alive, and was not seen to stop writing`,
    };
  }
  // A home that is silent in every respect takes no writes from another region either.
  if (move.silentSince === undefined && whyCrossRegionWrites !== undefined) {
    return {
      rpo_s: null,
      isUnbounded: true,
      how: `not bounded: ${whyCrossRegionWrites}, so the standby may have written to ${from}’s old writer`,
    };
  }
  const bound_s = computeLossBound_s(replicatedUntil, wroteUntil);
  const stopEvidence =
    move.silentSince === undefined
      ? `nothing of it was seen to run in ${from} from ${formatClockTime(wroteUntil)} on`
      : `${from} was silent in every look from ${formatClockTime(wroteUntil)} on`;
  return {
    rpo_s: bound_s.known ? bound_s.value : null,
    how: `upper bound: the standby had everything until ${formatClockTime(replicatedUntil.value)} (replication lag and age of its data point), and ${stopEvidence}`,
  };
}

const formatClockTime = (at: string): string => `${at.slice(11, 19)} UTC`;
