import { KIND_TRAITS } from '../base/kinds.ts';
import type { StepState } from './folds/steps.ts';
import { findApprovedRound, type Operation } from './operation.ts';

/**
 * The inputs of all of an operation's wait intervals, which this file defines. Step Functions ends an execution at
 * 25,000 history events (https://docs.aws.amazon.com/step-functions/latest/dg/service-quotas.html), and an operation
 * may wait 24 hours for people. Steps are therefore invoked less often as the operation ages and as retries add up.
 * test/statemachines/history.slow.test.ts runs the worst case on the compiled state machine.
 */
export interface AgeAndRetries {
  /**
   * Seconds since the first approval, or since the request if there is none. Retries and later approvals do not reset
   * it, with one exception: for one hour after a failback's second approval, it counts from that approval.
   */
  readonly age_s: number;
  /** How often people chose Retry, for any step. */
  readonly retryCount: number;
}

export function getAgeAndRetries(operation: Operation, now_ms: number): AgeAndRetries {
  const approvalTimes = operation.rounds.flatMap(({ decision }) =>
    decision?.outcome === 'approved' ? [decision.at] : [],
  );
  const retryCount = [...operation.steps.values()].reduce((sum, step) => sum + step.retryCount, 0);
  const age_s = secondsSince(approvalTimes[0] ?? operation.request.requestedAt, now_ms);
  const approvalAge_s = secondsSince(findSecondApprovalTime(operation, approvalTimes), now_ms);
  return {
    age_s: approvalAge_s > 0 && approvalAge_s < HOUR_S ? approvalAge_s : age_s,
    retryCount,
  };
}

/** Returns the time of the second approval, which allows the steps that affect users and may come hours after the first. */
function findSecondApprovalTime({ plan, steps }: Operation, approvalTimes: readonly string[]): string | undefined {
  const preflightAt = KIND_TRAITS[plan.kind].needsSecondRound ? steps.get('preflight')?.startedAt : undefined;
  return preflightAt === undefined ? undefined : approvalTimes.find((at) => at > preflightAt);
}

/**
 * Returns the poll interval of a waiting step: 1 s in the first minute, then growing to 20 s. Polls within one Lambda
 * invocation add no execution history.
 */
export function getPollInterval_s(waited_s: number): number {
  return waited_s < 60 ? 1 : Math.min(20, Math.max(2, Math.round(waited_s * 0.015)));
}

/**
 * Returns the poll interval of a paused step. It grows, because people who are present answer soon, and a short delay
 * no longer matters after half an hour.
 */
export function getPausedPollInterval_s(paused_s: number): number {
  if (paused_s < 120) return 5;
  if (paused_s < 600) return 10;
  return paused_s < 1_800 ? 20 : 60;
}

/** The least time from the beginning of one call of a step to the next, in seconds. */
export const getMinInvocationInterval_s = ({ age_s, retryCount }: AgeAndRetries): number =>
  Math.max(pickByAge(age_s, [1, 60, 300, 600, 900]), retryCount <= 5 ? 1 : retryCount <= 20 ? 20 : 60);

/**
 * Returns the backoff before invoking a step again whose function has used up the Step Functions retries. Such an
 * invocation adds more than twice as many history events as a normal one.
 */
export const getCrashBackoff_s = ({ age_s }: AgeAndRetries): number => pickByAge(age_s, [60, 240, 600, 1_200, 1_800]);

/**
 * Lengthens a wait if more than two steps are open, because they share one execution's history limit. Waits of 1 s stay
 * unchanged: they occur only in the first hour, when the history has room.
 */
export function scaleWaitByOpenSteps_s(wait_s: number, operation: Operation): number {
  return wait_s <= 1 ? wait_s : Math.ceil(wait_s * Math.max(1, countOpenSteps(operation) / 2));
}

const countOpenSteps = ({ steps }: Operation): number =>
  [...steps.values()].filter(({ status }) => status !== 'done').length;

/** At this interval, one step adds 6,500 events to the history in a day. */
const LONE_STEP_INTERVAL_S = 120;

/** Returns the least time between two invocations of a step. The only open step keeps a short one for the first day. */
export function getStepInterval_s(operation: Operation, now_ms: number): number {
  const ageAndRetries = getAgeAndRetries(operation, now_ms);
  const interval_s = scaleWaitByOpenSteps_s(getMinInvocationInterval_s(ageAndRetries), operation);
  const isLone = countOpenSteps(operation) <= 1 && ageAndRetries.age_s < 24 * HOUR_S;
  return isLone ? Math.min(interval_s, LONE_STEP_INTERVAL_S) : interval_s;
}

type ValuesByAge = readonly [first: number, toFour: number, toEight: number, toDay: number, later: number];

/**
 * Returns the value for the operation's age: the first hour, up to 4 hours, up to 8 hours, up to a day, or later. A
 * failback can take that long.
 */
function pickByAge(age_s: number, [inFirstHour, upTo4Hours, upTo8Hours, upToOneDay, later]: ValuesByAge): number {
  if (age_s < HOUR_S) return inFirstHour;
  if (age_s < 4 * HOUR_S) return upTo4Hours;
  if (age_s < 8 * HOUR_S) return upTo8Hours;
  return age_s < 24 * HOUR_S ? upToOneDay : later;
}

/**
 * Returns the seconds since the step's start, the last approval or the last interruption, whichever is latest. Each of
 * them restarts fast polling.
 */
export function getStepElapsed_s(operation: Operation, sinceStepStart_s: number, now_ms: number): number {
  const decidedAt = findApprovedRound(operation)?.decision?.at;
  const restartTimes = [decidedAt, operation.activity?.settledAt].filter((at) => at !== undefined);
  return Math.min(sinceStepStart_s, ...restartTimes.map((at) => secondsSince(at, now_ms)));
}

const HOUR_S = 3_600;

export const secondsSince = (at: string | undefined, now_ms: number): number =>
  at === undefined ? 0 : Math.max(0, (now_ms - Date.parse(at)) / 1000);

/**
 * Returns when people last decided how a step goes on: by an approval, by Retry, or by allowing the read that had
 * stalled it. Empty if they never did.
 */
export function getLastDecisionTime(operation: Operation, stepState: StepState | undefined): string {
  const approvedAt = findApprovedRound(operation)?.decision?.at ?? '';
  return [approvedAt, stepState?.resumedAt ?? '', stepState?.unblockedAt ?? ''].toSorted().at(-1) ?? '';
}

/** How long RDS may take to show the effect of a call. A call that timed out may still have succeeded. */
export const CALL_EFFECT_VISIBLE_WITHIN_S = 30;
