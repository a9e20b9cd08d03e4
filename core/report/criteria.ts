import type { ApplicationConfig } from '../base/config/schema.ts';
import { hasUnconfirmedStore } from '../data/stores.ts';
import type { Outage } from '../events/report.ts';
import type { Operation } from '../operation/operation.ts';
import { getRunMode, type RunMode } from '../plan/live-drill.ts';
import { isMove } from '../plan/plan.ts';
import { areWritesUntried } from '../plan/untried-writes.ts';
import { formatLossSentence, formatOutageSentence } from '../slack/messages/measured.ts';
import { findIsolationResult } from '../steps/isolate/result.ts';
import { findLateLoss } from '../steps/report/late-writers.ts';
import { describeFailedPages } from '../steps/verify/failed-smoke-tests.ts';
import { describeStoppedAtVerify } from '../steps/verify/stopped-functions.ts';
import { findProbableLoss, formatDowntime, formatUpperBound, getDowntimeRange } from '../wording/figures.ts';
import { formatStoreLosses, formatUnconfirmedLoss } from '../wording/stores.ts';
import { formatDuration } from '../wording/text.ts';
import { stripMrkdwn } from './strip-mrkdwn.ts';

/** A target, the measured value, and how it was measured. */
export interface ReportCriterion {
  readonly name: string;
  /** Null if none is configured. */
  readonly target: string | null;
  /** Null if it was not measured. */
  readonly measured: string | null;
  readonly how: string;
  readonly verdict: 'met' | 'missed' | 'not measured' | 'no target';
  /**
   * The verdict as displayed. Unlike `verdict`, it can be `not proven`, when the target lies between the lower and
   * upper bounds of the measurement. Set only for downtime and data loss.
   */
  readonly conclusion?: Conclusion;
}

type Conclusion = ReportCriterion['verdict'] | 'not proven';

/** A measured downtime or data loss, compared with its target. */
export interface EvaluatedFigure {
  /** The figure as text, such as `at most 54 s`. */
  readonly says: string;
  readonly bound: Outage['bound'];
  readonly conclusion: Conclusion;
  /** Why the stored figure no longer holds. */
  readonly refutedBy?: string;
}

function compareWithTarget(target_s: number | null, least_s: number, most_s: number | null): Conclusion {
  if (target_s === null) return 'no target';
  if (most_s !== null && most_s <= target_s) return 'met';
  return least_s > target_s ? 'missed' : 'not proven';
}

function evaluateDowntime(outage: Outage, target_s: number | null): EvaluatedFigure {
  const { least_s, most_s } = getDowntimeRange(outage);
  return {
    says: formatDowntime(outage),
    bound: outage.bound,
    conclusion: compareWithTarget(target_s, least_s, most_s),
  };
}

/**
 * Compares the upper bound of the data loss with the target. A bound above the target counts as `missed` only if the
 * replication lag was also above it, and otherwise as `not proven`.
 */
export const evaluateLoss = (most_s: number, target_s: number | null, lag_s = 0): EvaluatedFigure => ({
  says: most_s === 0 ? 'none' : formatUpperBound(most_s),
  bound: 'at-most',
  conclusion: compareWithTarget(target_s, lag_s, most_s),
});

/** The downtime and data loss of one of the application's past moves. A null figure was not measured. */
export interface PastRunMetrics {
  readonly id: string;
  readonly at: string;
  readonly nature: RunMode;
  readonly recovery_s: number | null;
  readonly loss_s: number | null;
  /** The recovery time target in force during that move. Null if none was configured. */
  readonly recoveryTarget_s: number | null;
  readonly lossTarget_s: number | null;
  /** The downtime compared with its target. Absent if it was not measured, and in older reports (released/report.ts). */
  readonly recovery?: EvaluatedFigure;
  readonly loss?: EvaluatedFigure;
}

const getRecoveryTargets = (
  app: ApplicationConfig | undefined,
): Pick<PastRunMetrics, 'recoveryTarget_s' | 'lossTarget_s'> => ({
  recoveryTarget_s: app?.targets === undefined ? null : app.targets.rto_minutes * 60,
  lossTarget_s: app?.targets?.rpo_s ?? null,
});

/** Returns an operation's downtime and data loss, or undefined unless it is a move that ended with a report. */
export function toPastRunMetrics(operation: Operation, app: ApplicationConfig | undefined): PastRunMetrics | undefined {
  const { ended, plan, id } = operation;
  const { draftedAt } = operation.request;
  if (ended?.report === undefined || !isMove(plan)) return undefined;
  const { rto_s, rpo_s, outage } = ended.report;
  const targets = getRecoveryTargets(app);
  const late = findLateLoss(operation);
  const lag_s = findProbableLoss(operation)?.lag_s ?? 0;
  const conclusion = compareWithTarget(targets.lossTarget_s, lag_s, null);
  return {
    id,
    at: draftedAt,
    nature: getRunMode(plan),
    recovery_s: rto_s,
    loss_s: rpo_s,
    ...targets,
    ...(outage && { recovery: evaluateDowntime(outage, targets.recoveryTarget_s) }),
    ...(rpo_s !== null && { loss: evaluateLoss(rpo_s, targets.lossTarget_s, lag_s) }),
    ...(late && { loss: { says: late.figure, bound: 'at-least', conclusion, refutedBy: late.why } }),
  };
}

const NOT_MEASURED = { measured: null, verdict: 'not measured' } as const;

export function evaluateCriteria(operation: Operation, app: ApplicationConfig | undefined): readonly ReportCriterion[] {
  const { ended, plan, steps } = operation;
  const { recoveryTarget_s, lossTarget_s } = getRecoveryTargets(app);
  const verifyStep = steps.get('verify');
  const shortfall =
    verifyStep?.outcome === 'done'
      ? (describeStoppedAtVerify(operation) ?? describeFailedPages(operation))
      : verifyStep?.outcome;
  // A missed criterion keeps its name, because the hash of a report covers the finding that quotes it.
  const isOnlyHealthy = areWritesUntried(app) && shortfall === undefined;
  const verifyCriterion: ReportCriterion = {
    name: isOnlyHealthy ? 'Passes its health check from outside' : 'Served and verified from outside',
    target: 'yes',
    how: verifyStep?.detail ?? '',
    ...(verifyStep?.outcome === undefined
      ? NOT_MEASURED
      : shortfall === undefined
        ? { measured: 'yes', verdict: 'met' }
        : { measured: `no: ${shortfall}`, verdict: 'missed' }),
  };
  if (!isMove(plan)) return [];
  const { recovery, loss } = toPastRunMetrics(operation, app) ?? {};
  return [
    toCriterion(
      'Recovery time (RTO)',
      recoveryTarget_s,
      recovery,
      ended?.report === undefined
        ? 'Muster measures it only at the end of a complete move'
        : formatOutageSentence(operation),
    ),
    evaluateLossCriterion(lossTarget_s, loss, operation),
    verifyCriterion,
    ...listIsolationCriteria(operation, app),
  ];
}

/** Whether a move has met each target that was in force, as its report says. */
export type MoveTargets = Readonly<Record<'RTO' | 'RPO', Conclusion>>;

/** Returns undefined unless a move with targets has ended with a report. */
export function evaluateMoveTargets(operation: Operation, app: ApplicationConfig | undefined): MoveTargets | undefined {
  if (app?.targets === undefined || operation.ended?.report === undefined) return undefined;
  const [RTO, RPO] = evaluateCriteria(operation, app).map(({ conclusion }) => conclusion);
  return RTO && RPO && { RTO, RPO };
}

function listIsolationCriteria(operation: Operation, app: ApplicationConfig | undefined): readonly ReportCriterion[] {
  const { result, detail: how = '' } = findIsolationResult(operation) ?? {};
  const [metFields, missedFields] = [
    { measured: 'yes', verdict: 'met' },
    { measured: `no (${how})`, verdict: 'missed' },
  ] as const;
  const fieldsByResult = { passed: metFields, stopped: missedFields, 'not-measured': NOT_MEASURED };
  const isOnlyHealthy = areWritesUntried(app) && result !== 'stopped';
  const name = isOnlyHealthy ? 'Passes its health check without home' : 'Served without home';
  return result === undefined ? [] : [{ name, target: 'yes', how, ...fieldsByResult[result] }];
}

/** Evaluates the RPO target. It never counts as met if a store was not measured, because that store may have lost more. */
function evaluateLossCriterion(
  target_s: number | null,
  loss: EvaluatedFigure | undefined,
  operation: Operation,
): ReportCriterion {
  const report = operation.ended?.report;
  const criterion = toCriterion('Data loss (RPO)', target_s, loss, report?.rpoHow ?? '');
  if (loss?.refutedBy) return { ...criterion, how: formatLossSentence(operation) };
  const storesText = stripMrkdwn(formatStoreLosses(report?.data, true) || (formatUnconfirmedLoss(report?.data) ?? ''));
  const hasUnmeasuredStore = report?.data?.some(({ loss }) => loss === 'not-measured') === true;
  return {
    ...criterion,
    ...(report?.rpo_s === 0 && hasUnconfirmedStore(report.data) && { measured: 'none expected' }),
    ...(hasUnmeasuredStore && criterion.verdict === 'met'
      ? ({ verdict: 'not measured', conclusion: 'not proven' } as const)
      : {}),
    ...(storesText === '' ? {} : { how: [criterion.how, storesText].filter((part) => part !== '').join('. ') }),
  };
}

function toCriterion(
  name: string,
  target_s: number | null,
  figure: EvaluatedFigure | undefined,
  how: string,
): ReportCriterion {
  const target = target_s === null ? null : `at most ${formatDuration(target_s)}`;
  if (figure === undefined) return { name, target, how, ...NOT_MEASURED, conclusion: 'not measured' };
  const { says, bound, conclusion } = figure;
  const unprovenVerdict = bound === 'at-most' ? 'missed' : 'not measured';
  return {
    name,
    target,
    measured: says,
    how,
    verdict: conclusion === 'not proven' ? unprovenVerdict : conclusion,
    conclusion,
  };
}

/**
 * Formats a past run's figure. Older reports have only a number, which may be an upper bound, a lower bound or an
 * estimate.
 */
export const formatRunFigure = (figure: EvaluatedFigure | undefined, value_s: number | null): string =>
  figure?.says ?? (value_s === null ? 'not measured' : `${formatDuration(value_s)} (a bound or an estimate)`);

/** Returns the bound of a run's loss as it stands today. */
export const getCurrentLoss_s = (run: PastRunMetrics | undefined): number | null =>
  run === undefined || run.loss?.refutedBy ? null : run.loss_s;
