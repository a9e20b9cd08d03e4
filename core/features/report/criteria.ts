import type { ApplicationConfig } from '../../base/config/schema.ts';
import { formatStoreLosses } from '../../engine/format/stores.ts';
import { formatDuration } from '../../engine/format/text.ts';
import type { Operation } from '../../engine/operation.ts';
import type { Report } from '../../engine/report.ts';
import { getRunMode, type RunMode } from '../../plan/live-drill.ts';
import { isMove } from '../../plan/plan.ts';
import { formatOutageSentence } from '../../slack/messages/measured.ts';
import { findIsolationResult } from '../../steps/isolate/result.ts';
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
}

/** The cost of an earlier operation of the application. Null if it was not measured. */
export interface PastRunMetrics {
  readonly id: string;
  readonly at: string;
  readonly nature: RunMode;
  readonly recovery_s: number | null;
  readonly loss_s: number | null;
  /** Null if no target was configured then. */
  readonly recoveryTarget_s: number | null;
  readonly lossTarget_s: number | null;
}

const getRecoveryTargets = (
  app: ApplicationConfig | undefined,
): Pick<PastRunMetrics, 'recoveryTarget_s' | 'lossTarget_s'> => ({
  recoveryTarget_s: app?.targets === undefined ? null : app.targets.rto_minutes * 60,
  lossTarget_s: app?.targets?.rpo_s ?? null,
});

/** Only what was moved, and verified, measured anything. */
export function toPastRunMetrics(operation: Operation, app: ApplicationConfig | undefined): PastRunMetrics | undefined {
  const { ended, plan, id } = operation;
  const { draftedAt } = operation.request;
  if (ended?.report === undefined || !isMove(plan)) return undefined;
  const { rto_s, rpo_s } = ended.report;
  return { id, at: draftedAt, nature: getRunMode(plan), recovery_s: rto_s, loss_s: rpo_s, ...getRecoveryTargets(app) };
}

const NOT_MEASURED = { measured: null, verdict: 'not measured' } as const;

export function evaluateCriteria(operation: Operation, app: ApplicationConfig | undefined): readonly ReportCriterion[] {
  const { ended, plan, steps } = operation;
  const { recoveryTarget_s, lossTarget_s } = getRecoveryTargets(app);
  const verifyStep = steps.get('verify');
  const verifyCriterion: ReportCriterion = {
    name: 'Served and verified from outside',
    target: 'yes',
    how: verifyStep?.detail ?? '',
    ...(verifyStep?.outcome === undefined
      ? NOT_MEASURED
      : verifyStep.outcome === 'done'
        ? { measured: 'yes', verdict: 'met' }
        : { measured: `no: ${verifyStep.outcome}`, verdict: 'missed' }),
  };
  if (!isMove(plan)) return [];
  return [
    compareWithTarget('Recovery time (RTO)', recoveryTarget_s, ended?.report?.rto_s, formatOutageSentence(operation)),
    evaluateLossCriterion(lossTarget_s, ended?.report),
    verifyCriterion,
    ...listIsolationCriteria(operation),
  ];
}

function listIsolationCriteria(operation: Operation): readonly ReportCriterion[] {
  const { result, detail: how = '' } = findIsolationResult(operation) ?? {};
  const [metFields, missedFields] = [
    { measured: 'yes', verdict: 'met' },
    { measured: `no (${how})`, verdict: 'missed' },
  ] as const;
  const fieldsByResult = { passed: metFields, stopped: missedFields, 'not-measured': NOT_MEASURED };
  return result === undefined ? [] : [{ name: 'Served without home', target: 'yes', how, ...fieldsByResult[result] }];
}

/** A store that was not measured may have lost more than the target allows. */
function evaluateLossCriterion(target_s: number | null, report: Report | undefined): ReportCriterion {
  const criterion = compareWithTarget('Data loss (RPO)', target_s, report?.rpo_s, report?.rpoHow ?? '');
  const storesText = stripMrkdwn(formatStoreLosses(report?.data, true));
  const hasUnmeasuredStore = report?.data?.some(({ loss }) => loss === 'not-measured') === true;
  return {
    ...criterion,
    ...(hasUnmeasuredStore && criterion.verdict === 'met' ? { verdict: 'not measured' as const } : {}),
    ...(storesText === '' ? {} : { how: [criterion.how, storesText].filter((part) => part !== '').join('. ') }),
  };
}

function compareWithTarget(
  name: string,
  target_s: number | null,
  measured_s: number | null | undefined,
  howMeasured: string,
): ReportCriterion {
  const target = target_s === null ? null : `at most ${formatDuration(target_s)}`;
  if (measured_s == null) return { name, target, how: howMeasured, ...NOT_MEASURED };
  const verdict = target_s === null ? 'no target' : measured_s <= target_s ? 'met' : 'missed';
  return { name, target, measured: formatDuration(measured_s), how: howMeasured, verdict };
}
