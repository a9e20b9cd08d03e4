import { formatDay } from '../../base/calendar.ts';
import { quoteText } from '../../engine/format/block-kit.ts';
import { formatSlackDateTime } from '../../engine/format/text.ts';
import { formatDueIn } from '../reminders/due.ts';
import type { ApplicationStatus, DrillsStatus, ReadinessStatus, WatchStatus } from './data.ts';

/** Returns the lines of `/dr status` that come from the ledger alone, worst first. Pure. */
export const formatLedgerStatusLines = ({
  application,
  drills,
  readiness,
  standby,
  watch,
}: ApplicationStatus): readonly string[] => [
  ...(watch === null ? [] : [formatWatch(watch)]),
  ...(readiness === null ? [] : [formatReadinessLine(application, readiness, standby.follows)]),
  ...(drills === null ? [] : [formatDrills(application, drills)]),
];

const AVAILABILITY_TEXTS = {
  'not-served': 'USERS ARE NOT SERVED',
  'at-risk': 'users are served, but a part fails',
  served: 'users are served',
} as const satisfies Record<WatchStatus['service'], string>;

function formatWatch({ service: availability, since, fails: failureTexts }: WatchStatus): string {
  const [firstFailure] = failureTexts;
  const reasonText = availability === 'served' || firstFailure === undefined ? '' : `: ${quoteText(firstFailure, 160)}`;
  return `• *The watch last told:* ${AVAILABILITY_TEXTS[availability]} since ${formatSlackDateTime(since)}${reasonText}.`;
}

const VERDICT_PREFIXES = { fail: ':x: NOT READY:', unknown: 'unknown:', warn: 'ready, with a warning:' } as const;

function formatReadinessLine(
  application: string,
  { findings: findingCount, isOutdated, lookedAt, passed: passedCount, worst: worstFinding }: ReadinessStatus,
  hasFollower: boolean | null,
): string {
  if (lookedAt === null || findingCount + passedCount === 0) return '• *Standby:* not checked yet.';
  if (isOutdated) return '• *Standby:* not checked since the last move. The next check begins within the hour.';
  if (hasFollower === false && worstFinding?.verdict !== 'fail')
    return '• *Standby:* there is none, because no database follows the writer.';
  const overflowNote = findingCount < 2 ? '' : `, and ${findingCount - 1} more`;
  const verdictText =
    worstFinding === null
      ? 'ready'
      : `${VERDICT_PREFIXES[worstFinding.verdict]} ${quoteText(worstFinding.what, 200)}${overflowNote}`;
  return `• *Standby:* ${verdictText} (checked ${formatSlackDateTime(lookedAt)}).${worstFinding === null ? '' : ` \`/dr readiness ${application}\` says what fixes it.`}`;
}

function formatDrills(
  application: string,
  {
    due: dueDay,
    findings: openCount,
    overdue: overdueCount,
    passed: lastDrill,
    planned: plannedDay,
    today,
  }: DrillsStatus,
): string {
  const lastText =
    lastDrill === null ? 'none is known to have passed' : `the last passed on ${formatDay(lastDrill.on, today)}`;
  const nextText =
    dueDay === null ? 'none is wanted' : `the next is due ${formatDay(dueDay, today)} (${formatDueIn(dueDay, today)})`;
  const plannedText = plannedDay === null ? '' : `, planned for ${formatDay(plannedDay, today)}`;
  const overdueText = overdueCount === 0 ? '' : `, ${overdueCount} overdue`;
  const findingsText = openCount === 0 ? '' : `; ${openCount} finding${openCount === 1 ? '' : 's'} open${overdueText}`;
  const nextCommand = lastDrill === null ? `/dr drill ${application} rehearsal` : `/dr report ${lastDrill.operation}`;
  return `• *Drills:* ${lastText}; ${nextText}${plannedText}${findingsText}. \`${nextCommand}\``;
}
