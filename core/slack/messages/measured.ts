import { getMoveRules } from '../../data/kinds.ts';
import { quoteText } from '../../engine/format/block-kit.ts';
import { findProbableLoss, formatDowntime, formatUpperBound } from '../../engine/format/figures.ts';
import { formatStoreLosses } from '../../engine/format/stores.ts';
import { capitalize, formatDuration, formatDurationRange, formatUtc } from '../../engine/format/text.ts';
import { findApprovedRound, type Operation } from '../../engine/operation.ts';
import { getMilestones, hasPassed } from '../../steps/diagnosis/milestones.ts';

/**
 * Returns what an operation cost, in the same words for the channel, notifications, the report and the terminal. The
 * figures come from the report in the ledger. RTO and RPO are the names of targets, and never of measured values.
 */
export const formatMeasuredSummary = (operation: Operation): string =>
  `${formatOutageSentence(operation)}. ${formatLossSentence(operation)}.`;

/** Returns how long users could not write: `at least 5 min 58 s`. */
export function formatMeasuredDowntime({ ended, request }: Pick<Operation, 'ended' | 'request'>): string {
  const { outage } = ended?.report ?? {};
  if (outage == null && request.terms.app?.verify.writeUrl === undefined)
    return 'not measured, because muster.yaml has no `verify.writeUrl`';
  if (outage == null) return 'not measured, because Muster did not see when users could write again';
  return formatDowntime(outage);
}

/**
 * Returns the loss: `probably under 1 s, at most 3 min 36 s`, and the stores that may lack writes. An unmeasured loss
 * is never shown as none.
 */
export function formatMeasuredLoss(operation: MeasuredOperation): string {
  const storesText = formatStoreLosses(operation.ended?.report?.data);
  if (storesText === '') return formatDatabaseLoss(operation);
  return isLossOnlyInStores(operation) ? storesText : `${formatDatabaseLoss(operation)}. ${capitalize(storesText)}`;
}

type MeasuredOperation = Parameters<typeof findProbableLoss>[0];

/** Whether the database lost nothing, or there is none. Then the stores alone are the loss. */
const isLossOnlyInStores = ({ ended, plan }: MeasuredOperation): boolean =>
  getMoveRules(plan).isLossless && ended?.report?.isUnbounded !== true;

/**
 * Returns the bound that is printed before the stores' own. Reports without `data` said 0 for an application without a
 * database, although Muster had read no store.
 */
const getDatabaseRpo_s = ({ ended, plan }: MeasuredOperation): number | null =>
  getMoveRules(plan).losslessReason === null && ended?.report?.data === undefined
    ? null
    : (ended?.report?.databaseRpo_s ?? ended?.report?.rpo_s ?? null);

const formatLossScopeSuffix = ({ ended }: Pick<Operation, 'ended'>): string =>
  ended?.report?.databaseRpo_s === undefined ? '' : ' in the database';

function formatDatabaseLoss(operation: MeasuredOperation): string {
  const { rpoHow = '', rpoParts } = operation.ended?.report ?? {};
  const rpo_s = getDatabaseRpo_s(operation);
  if (rpo_s === 0) return `none${formatLossScopeSuffix(operation)}`;
  if (rpo_s === null) {
    // Reads `not bounded: REASON` or `not measured: REASON`.
    const why = /^[^:]+: (.+)$/s.exec(rpoHow)?.[1];
    return `*unknown*${why === undefined ? ', not measured' : `: ${quoteText(why, 180)}`}`;
  }
  const upperBound = `${formatUpperBound(rpo_s)}${formatLossScopeSuffix(operation)}`;
  if (rpoParts !== undefined) return `${upperBound}: ${quoteText(rpoParts, 120)}`;
  const lag = findProbableLoss(operation);
  if (lag === undefined) return upperBound;
  return `probably ${lag.lag_s < 1 ? 'under 1 s' : `about ${formatDuration(lag.lag_s)}`}, ${upperBound}`;
}

/**
 * Returns, for example, `Users could not write for about 8 min 26 s (since 03:00:10 UTC): deciding 2:32, approval 0:54,
 * AWS 4:52, Muster 0:08`.
 */
export function formatOutageSentence({ ended }: Pick<Operation, 'ended'>): string {
  const report = ended?.report;
  const { outage } = report ?? {};
  if (outage == null) {
    return 'How long users could not write was not measured: Muster did not see when they could again';
  }
  const { noticing_s, deciding_s, approval_s, muster_s, aws_s, bound, since, least_s = 0, most_s } = outage;
  const totalText = formatDowntime(outage);
  const sinceText = `since ${formatClockTime(since)}`;
  const noticingPart = noticing_s === undefined ? '' : `noticing ${formatMinutesSeconds(noticing_s)}, `;
  const awsPart = aws_s === undefined ? '' : `AWS ${formatMinutesSeconds(aws_s)}, `;
  const breakdownText = `${noticingPart}deciding ${formatMinutesSeconds(deciding_s)}, approval ${formatMinutesSeconds(approval_s)}, ${awsPart}Muster ${formatMinutesSeconds(muster_s - (aws_s ?? 0))}`;
  const start = `Users could not write for ${totalText}`;
  if (bound === 'at-most') return `${start} (${sinceText})`;
  if (bound === 'seen') {
    const rangeText =
      most_s != null && totalText.startsWith('about') ? `${formatDurationRange([least_s, most_s])}, ` : '';
    return `${start} (${rangeText}${sinceText}): ${breakdownText}`;
  }
  return most_s == null
    ? `${start} (${sinceText}, the first look): noticing not measured, ${breakdownText}`
    : `${start} (${sinceText}). Observed: ${breakdownText}`;
}

/** Returns, for example, `Writes lost: probably under 1 s (lag 200 ms at 02:59:02 UTC); at most 3 min 36 s`. */
export function formatLossSentence(operation: MeasuredOperation): string {
  const storesText = formatStoreLosses(operation.ended?.report?.data);
  if (storesText === '') return formatDatabaseLossSentence(operation);
  return isLossOnlyInStores(operation)
    ? `Writes lost: ${storesText}`
    : `${formatDatabaseLossSentence(operation)}. ${capitalize(storesText)}`;
}

function formatDatabaseLossSentence(operation: MeasuredOperation): string {
  const { isUnbounded, rpoParts } = operation.ended?.report ?? {};
  const rpo_s = getDatabaseRpo_s(operation);
  if (rpo_s === 0) return `No write was lost${formatLossScopeSuffix(operation)}`;
  if (rpo_s === null) return `Writes lost: ${isUnbounded === true ? 'not bounded' : 'not measured'}`;
  const upperBound = `${formatUpperBound(rpo_s)}${formatLossScopeSuffix(operation)}`;
  if (rpoParts !== undefined) return `Writes lost: ${upperBound}: ${rpoParts}`;
  const lag = findProbableLoss(operation);
  if (lag === undefined) return `Writes lost: ${upperBound}`;
  const likelyLossText = lag.lag_s < 1 ? 'under 1 s' : `about ${formatDuration(lag.lag_s)}`;
  return `Writes lost: probably ${likelyLossText} (lag ${formatDuration(lag.lag_s)} at ${formatClockTime(lag.at)}); ${upperBound}`;
}

const formatClockTime = (at: string): string => `${formatUtc(at).slice(11, 19)} UTC`;

/** `1:40`, `75:00`. */
export const formatMinutesSeconds = (span_s: number): string =>
  `${Math.floor(span_s / 60)}:${String(span_s % 60).padStart(2, '0')}`;

/** Hours of copying and of waiting for people before it are no part of the move. */
export function getMoveDuration_s(move: Operation): number | null {
  const approvedAt = findApprovedRound(move)?.decision?.at;
  const { verified_ms } = getMilestones(move);
  return approvedAt !== undefined && hasPassed(verified_ms)
    ? Math.max(0, verified_ms - Date.parse(approvedAt)) / 1000
    : null;
}
