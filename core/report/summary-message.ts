import { formatCount } from '../base/units.ts';
import { listDrillLimits } from '../flows/drill-checks.ts';
import { listDrillJobs } from '../flows/drill-leftovers.ts';
import { findMoveJobs } from '../jobs/move-jobs.ts';
import { listRedriveAdvice } from '../jobs/wording.ts';
import type { Operation } from '../operation/operation.ts';
import { formatJobsLines, formatMeasuredDowntime, formatMeasuredLoss } from '../slack/messages/measured.ts';
import { formatShares, getOutageShares } from '../steps/report/shares.ts';
import { formatBold, quotePerson, quoteText } from '../wording/block-kit.ts';
import { isUpperBoundOnly } from '../wording/figures.ts';
import { capitalize, formatSlackDateTime, quoteOutcome, shortenToSentences, withFullStop } from '../wording/text.ts';
import type { OperationReport } from './content.ts';
import { formatOutdatedFiles } from './posted-files.ts';
import { qualifyReleasedFigures } from './released/qualify.ts';
import { formatRounds } from './rounds.ts';

/**
 * Returns the answer to `/dr report`, in at most twelve lines. `threadUrl` is the address of the thread that has the
 * full report as files, or undefined if there is none.
 */
export function formatReportSummary(
  report: OperationReport,
  operation: Operation,
  threadUrl: string | undefined,
): string {
  const { id, title, result, deviations, findings, contentHash, outdatedFiles } = report;
  const outcomeText = result === null ? 'it has not ended' : `${result.outcome}, ${formatSlackDateTime(result.at)}`;
  const openFindingCount = findings.filter(({ closed }) => closed === null).length;
  const [firstDeviation, ...otherDeviations] = deviations;
  const overflowNote = otherDeviations.length === 0 ? '' : `, and ${otherDeviations.length} more`;
  const command = `\`npx --no-install muster report ${id} --html FILE\``;
  return [
    `${formatBold(`Report: ${quoteText(title)}:`)} ${outcomeText}.`,
    ...(result === null || result.outcome === 'succeeded'
      ? []
      : [`*Why:* ${quoteOutcome(result.outcome, shortenToSentences(result.why, 120))}.`]),
    formatRequestAndApprovers(report),
    ...(report.nature === 'rehearsal'
      ? formatCheckLines(report, operation)
      : formatDowntimeAndLoss(qualifyReleasedFigures(report), operation)),
    ...(firstDeviation === undefined ? [] : [`*Not as planned:* ${quoteShortened(firstDeviation)}${overflowNote}.`]),
    ...(findings.length === 0 ? [] : [`*Findings:* ${openFindingCount} of ${findings.length} open.`]),
    `*Full report:* ${threadUrl === undefined ? command : `<${threadUrl}|the files in the thread>, or ${command}`}`,
    `Hash ${formatHash(contentHash)}${outdatedFiles ? `. ${formatOutdatedFiles(outdatedFiles, formatHash)}` : ''}`,
  ].join('\n');
}

const quoteShortened = (text: string): string => quoteText(shortenToSentences(text, 120));

const formatHash = (hash: string): string => `\`${hash.slice(0, 12)}\``;

function formatRequestAndApprovers({ decisions, participants, scenario }: OperationReport): string {
  const requester = participants.find(({ roles }) => roles.includes('requester'))?.name ?? '';
  const reason = withFullStop(quotePerson(scenario.reason, 80) || 'no reason given');
  const roundsText = formatRounds(decisions)
    .map((text) => quoteText(text))
    .join('; ');
  return `Requested by ${quoteText(requester)}: ${reason}${roundsText && ` ${withFullStop(capitalize(roundsText))}`}`;
}

function formatCheckLines({ checks }: OperationReport, operation: Operation): readonly string[] {
  const caveat = operation.ended ? ['', ...listDrillLimits(operation)].join(' ') : '';
  const notPassed = checks.filter(({ outcome }) => outcome !== 'pass');
  return [
    `*Checks:* ${checks.length - notPassed.length} of ${formatCount(checks.length, 'check')} passed.${caveat}`,
    ...notPassed
      .slice(0, 3)
      .map(
        ({ what, outcome, detail }) =>
          `• ${capitalize(outcome)}: ${quoteText(what)}: ${quoteOutcome(outcome, shortenToSentences(detail, 120))}.`,
      ),
    ...listDrillJobs(operation).slice(0, 1),
  ];
}

/** Returns the lines on downtime, data loss and targets. Empty unless the operation is a move that ended with a report. */
function formatDowntimeAndLoss({ criteria }: OperationReport, operation: Operation): readonly string[] {
  const endReport = operation.ended?.report;
  if (endReport === undefined || criteria.length === 0) return [];
  const verdictTexts = criteria.flatMap(({ name, target, verdict, conclusion = verdict }) =>
    target === null ? [] : [`${name}: ${conclusion}`],
  );
  const { outage } = endReport;
  const lines = [`*Downtime:* ${formatMeasuredDowntime(operation)}.`];
  if (outage != null && isUpperBoundOnly(outage)) {
    if (!outage.isUnseen) lines.push('That is an upper bound: users may have been served for part of that time.');
  } else if (outage != null) {
    const label = outage.bound === 'at-least' ? 'Observed downtime' : 'Downtime';
    lines.push(`*${label} by cause:* ${formatShares(getOutageShares(operation, outage))}.`);
  }
  return [
    ...lines,
    `*Writes lost:* ${formatMeasuredLoss(operation)}.`,
    ...formatJobsLines([operation]),
    ...listRedriveAdvice(findMoveJobs(operation)),
    `*${criteria[0]?.target === null ? 'Checks' : 'Targets'}:* ${verdictTexts.join('. ')}.`,
  ];
}
