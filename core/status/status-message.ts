import { formatNotCheckedCount } from '../aws/capacity.ts';
import type { DnsAnswer } from '../aws/topology.ts';
import { groupBy } from '../base/group-by.ts';
import { withManualAdvice } from '../base/manual-advice.ts';
import { mayDrill, mayMove } from '../base/mode.ts';
import { known, unknown } from '../base/observed.ts';
import { withoutDeletionCommands } from '../flows/follow-ups.ts';
import { STOPS_NO_SERVICE_TEXT } from '../plan/capacity/without-services.ts';
import { formatFollowUp } from '../slack/messages/follow-ups.ts';
import { formatHomeLines, formatStayAdvice } from '../slack/messages/home.ts';
import { escapeEntities, formatList, quoteText, SLACK_LIMITS, truncateMrkdwn } from '../wording/block-kit.ts';
import { formatLossShort } from '../wording/loss.ts';
import { quoteNotice } from '../wording/notice.ts';
import { formatDuration, formatSlackDateTime } from '../wording/text.ts';
import type { ApplicationStatus, FenceStatus, PromoteStatus, ServiceStatus } from './data.ts';
import { formatArmedStatus, formatSituation, formatUsersLine } from './headline.ts';
import { isRefusalAdviceDue } from './health.ts';
import { isAwayFromHome } from './move-facts.ts';
import { formatLedgerStatusLines } from './status-ledger-message.ts';
import { formatSwitches } from './switches-line.ts';

/** Returns `/dr status` of one application: the answer first, then the facts behind it, each with its age. Pure. */
export function formatStatusDetails(status: ApplicationStatus, runbookUrl?: string): string {
  const summaryLines = formatSummaryLines(status);
  // The commands that rebuild a replica fit in a message only once. Prefer the summary's copy, which is newer than the
  // follow-up's.
  const hasCommands = summaryLines.some((line) => line.includes('create-db-instance-read-replica'));
  const lines = [
    ...summaryLines,
    ...(hasCommands ? status.followUps.map(withoutDeletionCommands) : status.followUps).map(
      (followUp) =>
        `• *To do:* ${formatFollowUp(followUp, runbookUrl)} \`/dr dismiss ${status.application} ${followUp.kind}\``,
    ),
    ...(status.jobs === undefined ? [] : [`• *Jobs:* ${status.jobs}`]),
    ...(status.armed
      ? [
          `• ${formatArmedStatus(status)} Veto window: ${formatDuration(status.armed.veto_s)}. Loss: at most ${formatDuration(status.armed.maxLoss_s)}.`,
        ]
      : []),
    ...formatPromoteLines(status),
    ...formatHome(status),
    // If Muster could not access the account, everything is unknown, and an earlier line already says why.
    ...(status.home.verdict === null ? [] : [...formatDatabase(status), ...formatServices(status)]),
    ...formatTraffic(status),
    ...formatHealthCheck(status),
    ...formatSwitches(status),
    ...formatLedgerStatusLines(status),
  ];
  return truncateMrkdwn(withManualAdvice(lines.join('\n'), status.application, status), SLACK_LIMITS.text);
}

/** Returns the updated status that Muster sends after it has rechecked home. */
export function formatRecheckedDetails(status: ApplicationStatus, earlier: ApplicationStatus): string {
  const usersLine = formatUsersLine(status);
  const lines = [
    ...(usersLine === formatUsersLine(earlier) ? [] : [usersLine]),
    formatSituation(status),
    ...formatHome(status),
    ...formatPromoteLines(status),
  ];
  return truncateMrkdwn(`Checked again. ${lines.filter((line) => line !== '').join('\n')}`, SLACK_LIMITS.text);
}

/**
 * Returns whether the application has left a lost home. Home's details are then omitted: all would be unknown, and the
 * headline already says that home does not answer.
 */
const hasLeftLostHome = (status: ApplicationStatus): boolean =>
  isAwayFromHome(status) && status.home.verdict === 'lost';

function formatSummaryLines(status: ApplicationStatus): readonly string[] {
  const { fence, leftovers, operation, promote } = status;
  const nextActions =
    promote.ready || !isRefusalAdviceDue(status) || operation !== null || isAwayFromHome(status) ? [] : [promote.next];
  return [
    formatUsersLine(status),
    ...[formatSituation(status)].filter((line) => line !== ''),
    ...nextActions.map((action) => `• *Next:* ${escapeEntities(action)}`),
    ...(fence === null ? [] : [formatFence(fence, status)]),
    ...leftovers.map(
      (leftover) =>
        `• :warning: *Left by a drill:* ${quoteText(leftover, 300)}. ${mayDrill(status) ? 'Muster tries every minute to take it away' : 'Remove it yourself'}.`,
    ),
  ];
}

/** Returns the line about the fence, which says whether the old region is confirmed as stopped or could start again. */
function formatFence(fence: FenceStatus, { application, followUps, home, standby }: ApplicationStatus): string {
  const { region, seen: fenceState, seenAt, canEnd, detail, isConfirmed } = fence;
  const checkedLabel = isConfirmed ? 'checked' : `${fenceState}, checked`;
  const lastCheckText =
    fenceState === null || seenAt === null ? 'not checked yet' : `${checkedLabel} ${formatSlackDateTime(seenAt)}`;
  const checkText = `${lastCheckText}${detail === '' ? '' : `: ${quoteText(detail)}`}`;
  const unfenceHint = canEnd
    ? ` To run it again without a failback: \`/dr unfence ${application} &lt;reason&gt;\``
    : '';
  const [side, fenceEndHint] =
    region === home.region ? ['Home', unfenceHint] : ['Standby', ' The fence ends when its database follows again.'];
  if (region !== home.region && region !== standby.region)
    return `• *The former home ${region} is not fenced:* keep it stopped yourself.`;
  if (fence.isAbandoned)
    return `• *${side} ${region} is not fenced:* no one maintains the fence. With \`mode: move\`, Muster fences it again.`;
  if (fence.isOpenForUsers)
    return `• *${side} ${region} is open to users.* Leave it running. Muster stops its services when its last users have left.`;
  if (fence.isLeftToPeople) {
    return isConfirmed
      ? `• *${side} ${region} is stopped,* as a person has confirmed. Muster cannot check that.`
      : `• *${side} ${region} is not fenced:* stop what writes there. ${STOPS_NO_SERVICE_TEXT}`;
  }
  // Explain the risk of an unconfirmed fence only if the to-do list does not already.
  const meaning = followUps.some(({ kind }) => kind === 'fence')
    ? ''
    : ' Its services, crons and consumers may start again when the region comes back. Muster tries every minute to stop them.';
  return isConfirmed
    ? `• *${side} ${region} is fenced:* ${checkText}. Muster checks it every minute.${fenceEndHint}`
    : `• *${side} ${region} is not fenced:* ${checkText}.${meaning}${fenceEndHint}`;
}

function formatPromoteLines({
  database,
  mode = 'move',
  home,
  measured: measuredMoves,
  isRecheckPending,
  operation,
  promote,
  shortServices,
}: ApplicationStatus): readonly string[] {
  if (operation !== null || !promote.ready || shortServices !== undefined) return [];
  if (home.isUnconfirmed || isRecheckPending) return [];
  const { stay: whyNotToMove, methodWhy, downtime_s, notices } = promote;
  const methodNote = database === null ? '' : ` ${quoteText(methodWhy)}`;
  const [minText, maxText] = downtime_s.map((seconds) => formatDuration(seconds));
  const downtimeText = promote.isDowntimeOpen ? `at least ${minText}` : `${minText} to ${maxText}`;
  return [
    ...formatStayAdvice(whyNotToMove),
    `• *If you ${mayMove({ mode }) ? 'promote' : 'move it'} now:* ${escapeEntities(formatMethodAndLoss(promote, database))}.${methodNote} Users cannot write for ${downtimeText} (estimated); ${formatMeasuredMoves(measuredMoves)}.`,
    ...notices.slice(0, 6).map((notice) => `• ${quoteNotice(notice)}`),
  ];
}

/** Returns the lines on the health of home's components, as observed from the standby. */
function formatHome(status: ApplicationStatus): readonly string[] {
  const { database, home, standby, traffic } = status;
  if (hasLeftLostHome(status)) return [];
  if (home.verdict === null) return [`• *Home ${home.region}* was not checked: ${quoteText(home.why ?? '', 400)}.`];
  const { lag_ms, lagAge_s: age_s } = database ?? { lag_ms: null, lagAge_s: null };
  const lag = lag_ms === null || age_s === null ? unknown('not seen') : known({ lag_ms, age_s });
  return formatHomeLines(
    { home, lag, repairs: status.repairs, users: status.users },
    home.region,
    traffic.led.to === standby.region,
    home.isUnconfirmed,
  );
}

function formatDatabase({ database, home, standby }: ApplicationStatus): readonly string[] {
  if (database === null) return [];
  const { globalCluster, lag_ms, lagAge_s, lagWhy, resynchronising: resyncingRegions, status, why, writer } = database;
  const sinceText = standby.missingSince === null ? '' : ` since ${formatSlackDateTime(standby.missingSince)}`;
  // RDS also reports `pending-resync` for a lost region, where no resynchronisation is running.
  const isResyncing = resyncingRegions.length > 0 && home.verdict !== 'lost';
  const resyncNote = !isResyncing ? '' : `: ${formatList(resyncingRegions, 3)} resynchronises`;
  const standbyClusterText =
    database.standby === null ? `unknown (${quoteText(why ?? '')})` : quoteText(database.standby, 260);
  return [
    status === null
      ? `• *Database:* unknown: ${quoteText(why ?? '')}.`
      : `• *Database:* writer in ${writer ?? 'an unknown region (RDS names none)'}; ${quoteText(globalCluster, 80)} is ${quoteText(status, 120)}; the standby’s: ${standbyClusterText}.`,
    standby.follows === false
      ? `• *Replication:* none${sinceText}${resyncNote}.`
      : lag_ms === null || lagAge_s === null
        ? `• *Replication:* lag unknown: ${quoteText(lagWhy ?? '')}.`
        : `• *Replication:* ${formatDuration(lag_ms / 1000)} behind, in a data point that was ${formatDuration(lagAge_s)} old.`,
  ];
}

const formatServices = (status: ApplicationStatus): readonly string[] => [
  ...(hasLeftLostHome(status) ? [] : formatRegionServices(status, status.home.region, 'home')),
  ...formatRegionServices(status, status.standby.region, 'standby'),
];

function formatRegionServices(
  { schedules, schedulesUnseen, services }: ApplicationStatus,
  region: string,
  side: string,
): readonly string[] {
  const regionServices = services.filter((service) => service.region === region);
  if (regionServices.length === 0) return [];
  const scheduleTexts = schedules
    .filter((schedule) => schedule.region === region)
    .map(({ service, name, when: scheduleExpression, min, max }) => {
      const bounds = [min === null ? [] : `min ${min}`, max === null ? [] : `max ${max}`].flat().join(', ');
      return `${quoteText(name, 60)} sets ${service} to ${bounds || 'nothing'} (${quoteText(scheduleExpression, 60)})`;
    });
  const suspensionNotes = regionServices
    .filter((status) => status.suspended.length > 0)
    .map(({ name, suspended: processes }) => `scaling of ${name} is SUSPENDED (${formatList(processes, 5)})`);
  // If no service can be read, the lines about the services already say so.
  const scheduleReadFailures = schedulesUnseen.filter(
    (entry) => entry.region === region && regionServices.some(({ why }) => why === null),
  );
  const scalingNotes = [
    ...suspensionNotes,
    ...(scheduleTexts.length === 0 ? [] : [`scheduled: ${formatList(scheduleTexts, 4)}`]),
    ...scheduleReadFailures.map(({ why }) => `scheduled actions unknown (${quoteText(why, 100)})`),
  ];
  return [
    `• *Services in ${region}* (${side}): ${[formatList(regionServices.map(formatService), 12), ...scalingNotes].join('; ')}.`,
  ];
}

function formatService({ name, running, desired, healthy, unreadCount, why }: ServiceStatus): string {
  if (why !== null) return `${name} unknown (${quoteText(why, 100)})`;
  return `${name} ${running}/${desired} running${formatNotCheckedCount(unreadCount)}${healthy === null ? '' : ` (${healthy} healthy)`}`;
}

function formatTraffic({ home, standby, traffic }: ApplicationStatus): readonly string[] {
  const { led, addresses, answers, entrances } = traffic;
  const routing = { ...led, to: entrances?.mainLeadsTo ?? led.to };
  const further = entrances?.further ?? [];
  const names = traffic.names.filter((name) => !further.some((one) => one.name === name));
  const furtherTexts = further.map(
    ({ name, regions }) => `${name} points to ${regions.join(' and ') || 'no known region'}`,
  );
  const labelByDestination: Readonly<Record<string, string>> = {
    [home.region]: 'home',
    [standby.region]: 'standby',
    both: 'users are split between them',
  };
  const destinationLabel = routing.to === null ? undefined : labelByDestination[routing.to];
  const destinationText =
    routing.to === null
      ? `unknown: ${quoteText(routing.why ?? '')}`
      : `${routing.to === 'both' || routing.to === 'neither' ? `${routing.to.toUpperCase()} region${routing.to === 'both' ? 's' : ''}` : routing.to}${destinationLabel === undefined ? '' : ` (${destinationLabel})`}: ${formatList(addresses, 6) || 'no addresses'}`;
  return [
    `• *Traffic:* ${formatList(names, 4)} points to ${destinationText}.`,
    ...(further.length === 0 ? [] : [`• *Further entrances:* ${formatList(furtherTexts, 8)}.`]),
    ...(answers.length === 0 ? [] : [`• *DNS:* ${formatDnsAnswers(answers).slice(0, 8).join('; ')}.`]),
  ];
}

/** Formats the DNS answers and merges identical ones, because a zone's four name servers usually agree. */
const formatDnsAnswers = (answers: readonly DnsAnswer[]): readonly string[] =>
  [...groupBy(answers, (answer) => `${answer.kind} ${formatDnsAnswer(answer)}`).values()].flatMap((equalAnswers) => {
    const [firstAnswer] = equalAnswers;
    if (firstAnswer === undefined) return [];
    const names = equalAnswers.map(({ server }) => quoteText(server, 80));
    if (firstAnswer.kind === 'resolver') return [`${names.join(' and ')}: ${formatDnsAnswer(firstAnswer)}`];
    return [
      `${equalAnswers.length === 1 ? `name server ${names[0]}` : `${equalAnswers.length} name servers`}: ${formatDnsAnswer(firstAnswer)}`,
    ];
  });

function formatDnsAnswer({ addresses, ttl_s, why }: DnsAnswer): string {
  if (why !== null) return quoteText(why, 80);
  return `${formatList(addresses, 2) || 'no addresses'}${ttl_s === null ? '' : `, TTL ${ttl_s} s`}`;
}

/**
 * Returns the line about the S3 failover flag's health check. While that check is forced to unhealthy ("pinned"), users
 * stay in the standby regardless of the flag.
 */
function formatHealthCheck({ healthCheck }: ApplicationStatus): readonly string[] {
  if (healthCheck === null) return [];
  const { isPinned, seesFlag: checkersSeeingFlag, checkers: checkerCount, why } = healthCheck;
  if (isPinned === null) return [`• *Health check:* unknown: ${quoteText(why ?? '')}.`];
  if (why !== null) return [`• *Health check:* does not follow the flag: ${quoteText(why)}.`];
  const checkersText =
    checkersSeeingFlag === null || checkerCount === null
      ? 'what its checkers see is unknown'
      : `${checkersSeeingFlag} of ${checkerCount} checkers see the flag that sends users to the standby`;
  return [
    `• *Health check:* ${isPinned ? 'PINNED: users stay in the standby' : 'not pinned: it follows the flag'}; ${checkersText}.`,
  ];
}

function formatMeasuredMoves({ runs, p50_s, p95_s }: ApplicationStatus['measured']): string {
  if (p50_s === null || p95_s === null) return 'no move was measured yet';
  return runs === 1
    ? `the one move that was measured took ${formatDuration(p50_s)}`
    : `${runs} moves that were measured took ${formatDuration(p50_s)} (p50) and ${formatDuration(p95_s)} (p95)`;
}

/** Formats a move's method and data loss, such as `Switchover (planned), no data lost`. */
function formatMethodAndLoss(
  { method, methodTitle, loss_s, lossWhy, lossIfStillDown_s, data }: Extract<PromoteStatus, { ready: true }>,
  database: ApplicationStatus['database'],
): string {
  const expectedLoss_s = loss_s === null ? unknown(lossWhy ?? '') : known(loss_s);
  const lossText = formatLossShort({ database: { method } }, { expectedLoss_s, lossIfStillDown_s, data: data ?? [] });
  return database === null ? lossText : `${methodTitle}, ${lossText}`;
}
