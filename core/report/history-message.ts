import { formatCount } from '../base/units.ts';
import { NOTHING_STARTED_CLAUSE } from '../operation/drill-growth.ts';
import { escapeInline, quotePerson, quoteText, SLACK_LIMITS, truncateMrkdwn } from '../wording/block-kit.ts';
import { formatDuration, formatSlackDateTime, formatUtc, quoteOutcome } from '../wording/text.ts';
import type { HistoryData, PastOperation } from './history.ts';
import { formatRounds } from './rounds.ts';

/**
 * Returns the text of `/dr history`: a line for each operation, newest first, then the trend of the recovery time.
 * Pure.
 */
export function formatHistory(history: HistoryData, canDrill: boolean): string {
  const { application, operations, total } = history;
  const scope = application ?? 'all applications';
  if (total === 0) {
    if (!canDrill) return `*${scope}: no operations yet.* A drill needs \`mode: drill\`.`;
    return `*${scope}: no operations yet.* Start with a drill, which moves no users: \`/dr drill ${application ?? '<application>'}\`.`;
  }
  const lines = [
    `*${scope}: ${formatCount(total, 'operation')}, newest first${formatPageNumber(history)}*`,
    ...formatUnreadableLines(history),
    ...operations.map((operation) => formatOperation(operation, application === null)),
    ...(application === null ? [] : formatTrendLines(operations)),
  ];
  // Truncate only the list, so that the footer with the follow-up commands is always shown.
  const footer = formatFollowUpHints(history);
  return `${truncateMrkdwn(lines.join('\n'), SLACK_LIMITS.text - footer.length - 1)}\n${footer}`;
}

function formatUnreadableLines({ unreadable = [] }: HistoryData): readonly string[] {
  if (unreadable.length === 0) return [];
  const ids = unreadable.map((id) => `\`${escapeInline(id)}\``).join(', ');
  return [
    `*Not shown:* ${ids}. A newer Muster wrote events that this one cannot read. Deploy the newer Muster again to see them.`,
  ];
}

const formatPageNumber = ({ application, page, pages, total, operations, unreadable = [] }: HistoryData): string => {
  const count = operations.length + unreadable.length;
  if (application === null) return count < total ? ` (the last ${count})` : '';
  return pages > 1 ? ` (page ${page} of ${pages})` : '';
};

function formatFollowUpHints({ application, page, pages, operations: [first] }: HistoryData): string {
  const reportHint = first === undefined ? '' : `\`/dr report ${first.id}\` shows all about one. `;
  if (application === null) return `${reportHint}\`/dr history <application>\` goes further back.`;
  return page < pages ? `${reportHint}\`/dr history ${application} ${page + 1}\` shows older ones.` : reportHint.trim();
}

function formatOperation(operation: PastOperation, shouldNameApp: boolean): string {
  const { id, application, title, requestedAt, requester, reason, refused } = operation;
  const requestText = `requested by ${quoteText(requester, 80)}${reason === '' ? '' : ` (${quotePerson(reason, 60)})`}`;
  const approvalTexts = formatRounds(operation.approvals, { withTimes: true }).map((text) => quoteText(text));
  const parts = [formatOutcome(operation), requestText, ...approvalTexts, ...formatMeasurements(operation)];
  const refusalNotes = refused.length === 0 ? [] : [`${formatCount(refused.length, 'vote')} refused`];
  return `• ${formatSlackDateTime(requestedAt)} *${title}${shouldNameApp ? ` of ${application}` : ''}* ${[...parts, ...refusalNotes].join('; ')}. \`${id}\``;
}

function formatOutcome({ outcome, took_s, why, failedChecks, hasStartedNothing }: PastOperation): string {
  if (outcome === null || took_s === null) return 'is under way';
  const reasonText = outcome === 'succeeded' || !why ? '' : ` (${quoteOutcome(outcome, failedChecks ?? why, 90)})`;
  return `${outcome} after ${formatDuration(took_s)}${reasonText}${hasStartedNothing ? NOTHING_STARTED_CLAUSE : ''}`;
}

/** Formats the downtime and data loss of a move. Empty for other operations, which measure neither. */
const formatMeasurements = ({ says, targets }: PastOperation): readonly string[] => [
  ...(says ? [`downtime ${quoteText(says.downtime)}, writes lost: ${quoteText(says.loss, 260)}`] : []),
  ...(targets ? [`RTO ${targets.RTO}, RPO ${targets.RPO}`] : []),
];

/** Returns the recovery times of the runs on this page, oldest first, which shows whether they improve. */
function formatTrendLines(newestFirst: readonly PastOperation[]): readonly string[] {
  const runs = newestFirst.toReversed().filter(({ recovery_s, says }) => recovery_s !== null && says !== undefined);
  if (runs.length < 2) return [];
  const downtimeTexts = runs.map(
    ({ says, requestedAt }) => `${says?.downtime} (${formatUtc(requestedAt).slice(0, 10)})`,
  );
  return [`*Downtime, run by run:* ${downtimeTexts.join(' → ')}`];
}
