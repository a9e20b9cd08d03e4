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

function formatWatch({ service, since, fails }: WatchStatus): string {
  const [first] = fails;
  const reasonText = service === 'served' || first === undefined ? '' : `: ${quoteText(first, 160)}`;
  return `• *The watch last told:* ${AVAILABILITY_TEXTS[service]} since ${formatSlackDateTime(since)}${reasonText}.`;
}

const VERDICT_PREFIXES = { fail: ':x: NOT READY:', unknown: 'unknown:', warn: 'ready, with a warning:' } as const;

function formatReadinessLine(
  application: string,
  { findings, isOutdated, lookedAt, passed, worst }: ReadinessStatus,
  hasFollower: boolean | null,
): string {
  if (lookedAt === null || findings + passed === 0) return '• *Standby:* not checked yet.';
  if (isOutdated) return '• *Standby:* not checked since the last move. The next check begins within the hour.';
  if (hasFollower === false && worst?.verdict !== 'fail')
    return '• *Standby:* there is none, because no database follows the writer.';
  const overflowNote = findings < 2 ? '' : `, and ${findings - 1} more`;
  const verdictText =
    worst === null ? 'ready' : `${VERDICT_PREFIXES[worst.verdict]} ${quoteText(worst.what, 200)}${overflowNote}`;
  return `• *Standby:* ${verdictText} (checked ${formatSlackDateTime(lookedAt)}).${worst === null ? '' : ` \`/dr readiness ${application}\` says what fixes it.`}`;
}

function formatDrills(application: string, { due, findings, overdue, passed, planned, today }: DrillsStatus): string {
  const lastText =
    passed === null ? 'none is known to have passed' : `the last passed on ${formatDay(passed.on, today)}`;
  const nextText =
    due === null ? 'none is wanted' : `the next is due ${formatDay(due, today)} (${formatDueIn(due, today)})`;
  const plannedText = planned === null ? '' : `, planned for ${formatDay(planned, today)}`;
  const overdueText = overdue === 0 ? '' : `, ${overdue} overdue`;
  const findingsText = findings === 0 ? '' : `; ${findings} finding${findings === 1 ? '' : 's'} open${overdueText}`;
  const nextCommand = passed === null ? `/dr drill ${application} rehearsal` : `/dr report ${passed.operation}`;
  return `• *Drills:* ${lastText}; ${nextText}${plannedText}${findingsText}. \`${nextCommand}\``;
}
