import { formatDay } from '../base/calendar.ts';
import { mayDrill } from '../base/mode.ts';
import type { Verdict } from '../events/verdict.ts';
import { pickAvailabilityWording } from '../plan/untried-writes.ts';
import { formatDueIn } from '../reminders/due.ts';
import { quoteText } from '../wording/block-kit.ts';
import { formatSlackDateTime } from '../wording/text.ts';
import type { ApplicationStatus, DrillsStatus, ReadinessStatus, WatchStatus } from './data.ts';
import { formatLastDrill } from './drill-dates.ts';

/** Returns the lines of `/dr status` that come from the ledger alone, worst first. Pure. */
export const formatLedgerStatusLines = ({
  application,
  awaySince,
  drills,
  mode = 'move',
  readiness,
  standby,
  users,
  verdict,
  watch,
}: ApplicationStatus): readonly string[] => [
  ...(watch === null ? [] : formatAlert(watch, awaySince, users)),
  ...(readiness === null || (awaySince !== null && standby.follows === false)
    ? []
    : [formatReadinessLine(application, readiness, standby.follows)]),
  ...(drills === null || users.alertSince !== undefined || !mayDrill({ mode })
    ? []
    : [formatDrills(application, drills)]),
  ...(awaySince === null ? formatRestOfVerdict(verdict) : []),
];

/**
 * Returns a line with the newest alert and its cause, which the headline lacks. Empty if users are served, or if the
 * application has moved since the alert.
 */
function formatAlert(
  { service, since, fails: [firstFailure] }: WatchStatus,
  awaySince: string | null,
  { alertSince, areWritesUntried }: ApplicationStatus['users'],
): readonly string[] {
  if (service === 'served' || since < (awaySince ?? '')) return [];
  const goodNews = pickAvailabilityWording(areWritesUntried).usersWere.toLowerCase();
  const riskText = alertSince === undefined ? `${goodNews}, but a part failed` : 'some checks failed';
  const stateText = service === 'not-served' ? 'users were not served' : riskText;
  const reasonText = firstFailure === undefined ? '' : `: ${quoteText(firstFailure, 160)}`;
  return [`• *Newest alert:* ${stateText} since ${formatSlackDateTime(since)}${reasonText}.`];
}

/** Lists the verdict's further reasons, and what was not checked. Skips the worst reason, which the headline shows. */
const formatRestOfVerdict = ({ notChecked, reasons }: Verdict): readonly string[] => [
  ...reasons.slice(1, 4).map(({ what }) => `• *Also:* ${quoteText(what, 200)}.`),
  `• *Not checked:* ${quoteText(notChecked.join('; '), 500)}.`,
];

const VERDICT_PREFIXES = { fail: ':x: a check fails:', unknown: 'unknown:', warn: 'a check warns:' } as const;

function formatReadinessLine(
  application: string,
  { findings: findingCount, isOutdated, lookedAt, passed: passedCount, worst: worstFinding }: ReadinessStatus,
  hasFollower: boolean | null,
): string {
  if (lookedAt === null || findingCount + passedCount === 0) return '• *Standby:* not checked yet.';
  if (isOutdated)
    return '• *Standby:* not checked since the last move. The next check begins within minutes, once no operation runs.';
  if (hasFollower === false && worstFinding?.verdict !== 'fail')
    return '• *Standby:* there is none, because no database follows the writer.';
  const overflowNote = findingCount < 2 ? '' : `, and ${findingCount - 1} more`;
  const verdictText =
    worstFinding === null
      ? 'the hourly checks pass'
      : `${VERDICT_PREFIXES[worstFinding.verdict]} ${quoteText(worstFinding.what, 200)}${overflowNote}`;
  return `• *Standby:* ${verdictText} (checked ${formatSlackDateTime(lookedAt)}).${worstFinding === null ? '' : ` \`/dr readiness ${application}\` says what fixes it.`}`;
}

export function formatDrills(application: string, drills: DrillsStatus): string {
  const { due: dueDay, findings: openCount, overdue: overdueCount, planned: plannedDay, today } = drills;
  const { passed, passedInPipeline } = drills;
  const lastDrill = passed ?? passedInPipeline;
  const lastText = formatLastDrill(drills, 'the last') ?? 'none is known to have passed';
  const teamText = passed && passedInPipeline ? `; your team’s last passed on ${formatDay(passed.on, today)}` : '';
  const nextText =
    dueDay === null ? 'none is wanted' : `the next is due ${formatDay(dueDay, today)} (${formatDueIn(dueDay, today)})`;
  const plannedText = plannedDay === null ? '' : `, planned for ${formatDay(plannedDay, today)}`;
  const overdueText = overdueCount === 0 ? '' : `, ${overdueCount} overdue`;
  const findingsText = openCount === 0 ? '' : `; ${openCount} finding${openCount === 1 ? '' : 's'} open${overdueText}`;
  const nextCommand = lastDrill === undefined ? `/dr drill ${application}` : `/dr report ${lastDrill.operation}`;
  return `• *Drills:* ${lastText}${teamText}; ${nextText}${plannedText}${findingsText}. \`${nextCommand}\``;
}
