import { groupBy } from '../base/group-by.ts';
import { formatCount } from '../base/units.ts';
import type { Operation } from '../operation/operation.ts';
import { isMove } from '../plan/plan.ts';
import { formatRounds, type RoundDecision } from '../report/rounds.ts';
import { formatJobsLines, formatMeasuredDowntime, formatMeasuredLoss } from '../slack/messages/measured.ts';
import { quoteText } from '../wording/block-kit.ts';
import { getDowntimeRange } from '../wording/figures.ts';
import { formatSlackDateTime, getOperationKindTitle, withFullStop } from '../wording/text.ts';

interface ReportedMember {
  readonly application: string;
  /** The operation to report on. Undefined if the application has none. */
  readonly operation: Operation | undefined;
  readonly approvals: readonly RoundDecision[];
}

/** Returns the answer to `/dr report GROUP`: the outcomes, the longest downtime, and a line for each member. Pure. */
export function formatGroupReport(group: string, members: readonly ReportedMember[]): string {
  const operations = members.flatMap(({ operation }) => operation ?? []);
  const countTexts = [...groupBy(members, formatOutcome)].map(([outcome, { length }]) => `${length} ${outcome}`);
  return [
    `*Report of the group ${group}:* of ${formatCount(members.length, 'application')}, ${countTexts.join(', ')}.`,
    ...formatLongestDowntime(operations.filter(hasMeasurements)),
    ...formatApprovalLines(members),
    ...members.map(formatMemberLine),
    `\`/dr report ${operations[0]?.id ?? '<application>'}\` has the targets and the full report of one.`,
  ].join('\n');
}

const formatOutcome = ({ operation }: ReportedMember): string =>
  operation === undefined ? 'without an operation' : (operation.ended?.outcome ?? 'under way');

const hasMeasurements = ({ ended, plan }: Operation): boolean => isMove(plan) && ended?.report !== undefined;

export function findDowntimeRange(operation: Operation | undefined): ReturnType<typeof getDowntimeRange> | undefined {
  const outage = operation?.ended?.report?.outage;
  return outage == null ? undefined : getDowntimeRange(outage);
}

/**
 * Formats the longest downtime. The label says "measured" if a move has no measurement, since that move may have been
 * down longer.
 */
function formatLongestDowntime(moves: readonly Operation[]): readonly string[] {
  const getDowntime_s = (move: Operation): number | undefined => {
    const range = findDowntimeRange(move);
    return range?.most_s ?? range?.least_s;
  };
  const measuredMoves = moves.filter((move) => getDowntime_s(move) !== undefined);
  const [longest] = measuredMoves.toSorted((a, b) => (getDowntime_s(b) ?? 0) - (getDowntime_s(a) ?? 0));
  if (longest === undefined) return [];
  const label = measuredMoves.length === moves.length ? 'Longest downtime' : 'Longest measured downtime';
  return [`*${label}:* ${formatMeasuredDowntime(longest)} (${longest.application}).`];
}

/** Returns one line for the members that the same people have decided on. It names them, unless they are all. */
function formatApprovalLines(members: readonly ReportedMember[]): readonly string[] {
  const membersByText = groupBy(members, ({ approvals }) =>
    formatRounds(approvals)
      .map((text) => quoteText(text))
      .join('; '),
  );
  return [...membersByText].flatMap(([text, alike]) => {
    const names =
      alike.length === members.length ? '' : ` of ${alike.map(({ application }) => application).join(', ')}`;
    return text === '' ? [] : `*Approvals${names}:* ${withFullStop(text)}`;
  });
}

function formatMemberLine({ application, operation }: ReportedMember): string {
  if (operation === undefined) return `• *${application}:* no operation.`;
  const { ended, plan } = operation;
  const outcomeText = ended === undefined ? 'under way' : `${ended.outcome}, ${formatSlackDateTime(ended.at)}`;
  const figures = hasMeasurements(operation)
    ? ` Downtime: ${formatMeasuredDowntime(operation)}. Writes lost: ${formatMeasuredLoss(operation)}.`
    : '';
  return [
    `• *${application}:* ${getOperationKindTitle(plan)} ${outcomeText}.${figures}`,
    ...formatJobsLines([operation]),
  ].join(' ');
}
