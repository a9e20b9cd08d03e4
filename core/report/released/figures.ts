import type { ApplicationConfig } from '../../base/config/schema.ts';
import type { StoreLoss } from '../../data/store.ts';
import type { Report } from '../../events/report.ts';
import { getTotalOutage_s } from '../../events/report.ts';
import type { Operation } from '../../operation/operation.ts';
import { isMove, type Plan, type PlanFacts } from '../../plan/plan.ts';
import { findIsolationResult } from '../../steps/isolate/result.ts';
import { formatList, quoteForReport } from '../../wording/block-kit.ts';
import { formatDuration, formatSlackDateTime, formatUtc } from '../../wording/text.ts';
import type { PastRunMetrics, ReportCriterion } from '../criteria.ts';
import { stripMrkdwn } from '../strip-mrkdwn.ts';
import { hasOwnMethodTitle } from './titles.ts';

// Frozen: the hashes of stored reports cover these words (report.ts).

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

const getRecoveryTargets = (
  app: ApplicationConfig | undefined,
): Pick<PastRunMetrics, 'recoveryTarget_s' | 'lossTarget_s'> => ({
  recoveryTarget_s: app?.targets === undefined ? null : app.targets.rto_minutes * 60,
  lossTarget_s: app?.targets?.rpo_s ?? null,
});

const NOT_MEASURED = { measured: null, verdict: 'not measured' } as const;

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

function formatOutageSentence({ ended }: Pick<Operation, 'ended'>): string {
  const report = ended?.report;
  const { outage } = report ?? {};
  if (outage == null) {
    return 'How long users could not write was not measured: Muster did not see when they could again';
  }
  const { noticing_s, deciding_s, approval_s, muster_s, aws_s, bound, since } = outage;
  const totalText = formatDuration(getTotalOutage_s(outage));
  const sinceText = `since ${formatClockTime(since)}`;
  const noticingPart = noticing_s === undefined ? '' : `noticing ${formatMinutesSeconds(noticing_s)}, `;
  const awsPart = aws_s === undefined ? '' : `AWS ${formatMinutesSeconds(aws_s)}, `;
  const breakdownText = `${noticingPart}deciding ${formatMinutesSeconds(deciding_s)}, approval ${formatMinutesSeconds(approval_s)}, ${awsPart}Muster ${formatMinutesSeconds(muster_s - (aws_s ?? 0))}`;
  switch (bound) {
    case 'seen':
      return `Users could not write for ${totalText} (${sinceText}): ${breakdownText}`;
    case 'at-least':
      return `Users could not write for at least ${totalText} (${sinceText}, the first look): noticing not measured, ${breakdownText}`;
    case 'at-most':
      return `Users could not write for at most ${totalText} (${sinceText})`;
  }
}

const formatClockTime = (at: string): string => `${formatUtc(at).slice(11, 19)} UTC`;

const formatMinutesSeconds = (span_s: number): string =>
  `${Math.floor(span_s / 60)}:${String(span_s % 60).padStart(2, '0')}`;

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

function formatStoreLosses(stores: readonly StoreLoss[] = [], includesEvidence = false): string {
  const lossyStores = stores.filter(({ loss }) => loss !== 'none');
  const items = lossyStores.map(
    (store) =>
      `${formatStoreName(store)}: ${formatStoreLoss(store)}${includesEvidence ? ` (${quoteForReport(store.how)})` : ''}`,
  );
  return formatList(items, MAX_NAMED_STORES);
}

const formatStoreName = ({ kind, name }: Pick<StoreLoss, 'kind' | 'name'>): string => `${STORE_LABELS[kind]} ${name}`;

const STORE_LABELS = { 'dynamodb-table': 'table', 's3-bucket': 'bucket' } as const satisfies Record<
  StoreLoss['kind'],
  string
>;

const formatStoreLoss = ({ loss, rpo_s }: StoreLoss): string =>
  loss === 'none' ? 'none' : rpo_s === null ? 'not measured' : `at most ${formatDuration(Math.ceil(rpo_s))}`;

const MAX_NAMED_STORES = 5;

function listIsolationCriteria(operation: Operation): readonly ReportCriterion[] {
  const { result, detail: how = '' } = findIsolationResult(operation) ?? {};
  const [metFields, missedFields] = [
    { measured: 'yes', verdict: 'met' },
    { measured: `no (${how})`, verdict: 'missed' },
  ] as const;
  const fieldsByResult = { passed: metFields, stopped: missedFields, 'not-measured': NOT_MEASURED };
  return result === undefined ? [] : [{ name: 'Served without home', target: 'yes', how, ...fieldsByResult[result] }];
}

export function formatLoss(plan: Plan, facts: PlanFacts, plannedAt: string): string {
  const storesText = formatStoreLosses(facts.data, true);
  const deliveryNote =
    plan.forced && storesText !== '' ? `. ${formatLateDeliveryNotice(plan.from, facts.data)}`.replace(/\.$/, '') : '';
  if (plan.database.method !== 'none') {
    const databaseText = formatDatabaseLoss(plan, facts, plannedAt);
    return storesText === '' ? databaseText : `${databaseText}. Beside the database: ${storesText}${deliveryNote}`;
  }
  if (facts.data === undefined) return `*not measured*: muster.yaml names no data store`;
  if (storesText !== '') return `${storesText}${deliveryNote}`;
  return facts.data.length === 0 ? 'none: the application stores no data' : `none: ${plan.to} has all data`;
}

const formatLateDeliveryNotice = (region: string, stores: readonly StoreLoss[] = []): string =>
  hasCopyFaults(stores)
    ? `AWS keeps these writes in ${region}. When it recovers, it delivers only those that were on their way: failed copies, and what no rule copies, stay there.`
    : `AWS keeps these writes in ${region} and delivers them when it recovers. A newer write in the new region wins.`;

const hasCopyFaults = (stores: readonly StoreLoss[] = []): boolean => stores.some(({ faults }) => faults !== undefined);

function formatDatabaseLoss(plan: Plan, facts: PlanFacts, plannedAt: string): string {
  const { method } = plan.database;
  if (method === 'switchover')
    return `none: ${hasOwnMethodTitle(plan) ? 'Muster stops the tasks and waits' : 'a switchover waits'} until ${plan.to} has everything`;
  const { expectedLoss_s, lag } = facts;
  if (method === 'adopt')
    return `unknown: ${expectedLoss_s.known ? 'not measured by Muster' : quoteForReport(expectedLoss_s.why)}`;
  if (!expectedLoss_s.known)
    return `*unknown*: ${quoteForReport(expectedLoss_s.why)}. If you approve, you accept a loss that Muster could not measure`;
  const basisText = lag.known
    ? `lag ${formatDuration(lag.value.lag_ms / 1000)}, measured ${formatDuration(lag.value.age_s)} before the plan of ${formatSlackDateTime(plannedAt)}`
    : `bound from the plan of ${formatSlackDateTime(plannedAt)}`;
  const stillDownText =
    facts.lossIfStillDown_s === undefined
      ? ''
      : `, and ${formatDuration(Math.ceil(facts.lossIfStillDown_s))} if ${plan.from} stays down`;
  return `up to *${formatDuration(expectedLoss_s.value)}* of writes (${basisText})${stillDownText}`;
}
