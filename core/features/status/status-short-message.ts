import { formatDay } from '../../base/calendar.ts';
import type { Config } from '../../base/config/schema.ts';
import { escapeEntities, formatList, quoteText, SLACK_LIMITS, truncateMrkdwn } from '../../engine/format/block-kit.ts';
import { formatStoreName } from '../../engine/format/stores.ts';
import {
  capitalize,
  formatDuration,
  formatExpectedDowntime,
  formatSlackTime,
  getElapsed_s,
  quoteFirstSentence,
} from '../../engine/format/text.ts';
import { formatNoAnswerYet } from '../../plan/home.ts';
import { formatFollowUp } from '../../slack/messages/follow-ups.ts';
import { formatPersonName } from '../../slack/messages/state.ts';
import { SELF_TEST_DOCS_SECTION } from '../self-test/self-test-message.ts';
import type { ApplicationStatus, OperationStatus, SelfTestStatus } from './data.ts';
import { formatArmedStatus, formatOutageClause, formatStatusSentence, isAwayFromHome } from './sentence.ts';

/**
 * Returns `/dr status` of one application in at most five lines: the answer, the cost of a move, both regions, and what
 * is left to do. Pure.
 */
export function formatShortStatus(status: ApplicationStatus, config: Config, selfTest: SelfTestStatus): string {
  const { home, standby } = status;
  const lines = [
    `${formatHeadline(status)}${formatLocks(config, status.locks)}${status.armed ? ` ${formatArmedStatus(status)}` : ''}`,
    ...formatPromoteLines(status),
    // If Muster could not access the account, everything is unknown, and the first line already says why.
    ...(home.verdict === null ? [] : [formatRegionLine(status, home.region), formatRegionLine(status, standby.region)]),
    formatFooter(status, config, selfTest),
  ];
  return truncateMrkdwn(lines.join('\n'), SLACK_LIMITS.text);
}

/** Returns the second answer, after further checks of home. */
export const formatRecheckedStatus = (status: ApplicationStatus): string =>
  truncateMrkdwn(
    [`Checked again. ${formatHeadline(status)}`, ...formatPromoteLines(status)].join('\n'),
    SLACK_LIMITS.text,
  );

/** Beside the answer, since a lock changes what people decide. */
function formatLocks(config: Config, locks: ApplicationStatus['locks']): string {
  const [firstLock, ...otherLocks] = locks;
  if (firstLock === undefined) return '';
  const overflowNote = otherLocks.length === 0 ? '' : ` ${otherLocks.length} more locked it.`;
  return ` :lock: *Locked by ${formatPersonName(config, firstLock.by)}:* ${quoteText(firstLock.reason, 100).replace(/\.$/, '')}.${overflowNote}`;
}

function formatHeadline(status: ApplicationStatus): string {
  const { application, fence, home, operation, promote, standby, traffic, unread: ledgerError } = status;
  const outageText = formatOutageClause(status, { formatTime: formatSlackTime });
  const outageNote = outageText === undefined ? '' : ` *${capitalize(outageText)}.*`;
  const isReadyWithoutCaveat =
    promote.ready && promote.stay === null && operation === null && fence === null && ledgerError === null;
  if (isReadyWithoutCaveat && traffic.led.to === home.region) {
    if (home.verdict === 'healthy' && status.users.canWrite === 'all')
      return `*${application} is ready to promote.* ${home.region} serves users and is healthy.`;
    const readyText = `${outageNote} ${application} is ready to promote to ${standby.region}.`;
    if (home.isUnconfirmed) return `*${formatNoAnswerYet(home.region)}.*${readyText}`;
    if (home.verdict === 'lost') return `*${home.region} does not answer.*${readyText}`;
  }
  if (ledgerError === null && operation !== null) return formatOperationHeadline(status, operation, outageNote);
  if (ledgerError === null && isAwayFromHome(status) && traffic.led.to === standby.region) {
    const sinceText = status.awaySince === null ? '' : ` since ${formatSlackTime(status.awaySince)}`;
    return `*${application} runs in ${standby.region}*${sinceText}, away from its home ${home.region}.${outageNote}`;
  }
  const link = operation?.url == null ? '' : ` <${operation.url}|Open its message>`;
  return `*${application}: ${formatStatusSentence(status, { formatTime: formatSlackTime, escapeText: escapeEntities })}*${link}`;
}

/** Returns what people do now, and what it means for users. */
function formatOperationHeadline(
  { application, at, home, standby, traffic }: ApplicationStatus,
  { kind, now: phaseText, requestedAt, requester, url }: OperationStatus,
  outageNote: string,
): string {
  const requestedText = `${escapeEntities(requester)} requested it ${formatDuration(getElapsed_s(requestedAt, at))} ago.`;
  const { to: routedTo } = traffic.led;
  const routingSentence =
    routedTo === null
      ? 'Muster does not know where users are sent.'
      : routedTo === 'both' || routedTo === 'neither'
        ? `Users are sent to ${routedTo} region${routedTo === 'both' ? 's' : ''}.`
        : routedTo === home.region && home.verdict === 'lost' && !home.isUnconfirmed
          ? `Users are still sent to ${routedTo}, which does not answer.`
          : `Users are sent to ${routedTo}${routedTo === standby.region ? ' now' : ''}.`;
  const link = url === null ? '' : ` <${url}|Open its message>`;
  return `*${application}: ${kind} under way,* ${escapeEntities(phaseText)}. ${requestedText} ${routingSentence}${outageNote}${link}`;
}

function formatPromoteLines({ home, operation, promote }: ApplicationStatus): readonly string[] {
  // The method, and with it the cost, follows from the verdict.
  if (operation !== null || (promote.ready && home.isUnconfirmed)) return [];
  if (!promote.ready) return promote.code === 'already-promoted' ? [] : [`*Next:* ${escapeEntities(promote.next)}`];
  const { data: storeLosses, loss_s, lossWhy, downtime_s, stay: whyNotToMove } = promote;
  const unmeasuredStores = (storeLosses ?? []).filter(({ loss }) => loss === 'not-measured').map(formatStoreName);
  const unmeasuredNote = unmeasuredStores.length === 0 ? '' : ` (not measured: ${formatList(unmeasuredStores, 3)})`;
  const lossText =
    loss_s === 0
      ? 'no data loss'
      : loss_s === null
        ? `data loss *unknown* (${quoteText(lossWhy ?? '', 120)})`
        : `at most ${formatDuration(Math.ceil(loss_s))} of writes lost${unmeasuredNote}`;
  const [objection] = promote.objections ?? [];
  const warning = objection === undefined ? '' : ` :warning: ${quoteText(objection.says, 160)}.`;
  const advice = whyNotToMove === null ? warning : ' *Muster proposes not to move.*';
  return [
    `*If you promote now:* ${lossText}, ${formatExpectedDowntime({ ...promote, expectedDowntime_s: downtime_s })} of downtime.${advice}`,
  ];
}

function formatRegionLine(status: ApplicationStatus, region: string): string {
  const { home, services } = status;
  const serviceTexts = services
    .filter((service) => service.region === region)
    .map(({ name, running, desired, suspended }) => {
      const taskCountText = running === null ? 'unknown' : `${running} of ${desired} tasks`;
      return `${name} ${taskCountText}${suspended.length === 0 ? '' : ' (scaling SUSPENDED)'}`;
    });
  const side = region === home.region ? 'home' : 'standby';
  const parts = [...formatDatabaseRole(status, region), ...serviceTexts.slice(0, 6)];
  const overflowNote = serviceTexts.length > 6 ? `, and ${serviceTexts.length - 6} more` : '';
  return `*${region}* (${side}): ${parts.join(', ') || 'nothing runs'}${overflowNote}`;
}

/** CloudWatch shows a data point a minute or two late. */
const STALE_LAG_AGE_S = 300;

function formatDatabaseRole({ database, home, standby }: ApplicationStatus, region: string): readonly string[] {
  if (database === null) return [];
  if (database.writer === null) return ['database writer unknown'];
  if (database.writer === region) return ['database writer'];
  if (standby.follows === false) return ['no replica now'];
  // The last data point is from before its region was lost.
  if (region === home.region && home.verdict === 'lost') return ['replica unknown'];
  const { lag_ms, lagAge_s } = database;
  if (lag_ms === null) return ['replica lag unknown'];
  const ageNote = lagAge_s === null || lagAge_s < STALE_LAG_AGE_S ? '' : ` ${formatDuration(lagAge_s)} ago`;
  return [`replica ${formatDuration(lag_ms / 1000)} behind${ageNote}`];
}

/** Returns only the most urgent action, and where the others are. */
function formatFooter(status: ApplicationStatus, config: Config, selfTest: SelfTestStatus): string {
  const detailsCommand = `\`/dr status ${status.application} details\``;
  const [firstToDo, ...otherToDos] = listToDos(status, config, selfTest);
  if (firstToDo === undefined) return `All facts: ${detailsCommand}`;
  return `*To do:* ${firstToDo}. ${otherToDos.length === 0 ? 'All facts' : `${otherToDos.length} more to do`}: ${detailsCommand}`;
}

function listToDos(status: ApplicationStatus, config: Config, selfTest: SelfTestStatus): readonly string[] {
  const { application, drills, followUps, leftovers, readiness, standby } = status;
  const worstFinding = readiness?.isOutdated ? undefined : readiness?.worst;
  const formatFollowUps = (...kinds: readonly string[]): readonly string[] =>
    followUps
      .filter(({ kind }) => kinds.includes(kind))
      .map((followUp) => formatFollowUp(followUp, config.deployment.runbookUrl).replace(/\.$/, ''));
  return [
    ...formatFollowUps('fence', 'skipped'),
    ...(isAwayFromHome(status)
      ? [
          `${standby.follows === false ? 'there is no standby now. Run' : 'run'} \`/dr failback ${application}\` when ${status.home.region} is healthy`,
        ]
      : status.operation === null && standby.follows === false
        ? [`the database in ${standby.region} does not follow. Run \`/dr readiness ${application}\``]
        : []),
    ...formatFollowUps('code', 'snapshot', 'pin'),
    ...(worstFinding?.verdict === 'fail'
      ? [
          `the standby is NOT ready: ${quoteFirstSentence(worstFinding.what, 120)}. Run \`/dr readiness ${application}\``,
        ]
      : []),
    ...(readiness?.armingFailure === undefined || readiness.isOutdated
      ? []
      : [`Muster would not promote by itself. Run \`/dr readiness ${application}\``]),
    // The details contain a self-test that passed.
    ...(selfTest.state === 'failed' || selfTest.state === 'overdue'
      ? [
          `Muster may not work: its daily self-test ${selfTest.state === 'failed' ? 'failed' : 'did not run'}. See ${SELF_TEST_DOCS_SECTION}`,
        ]
      : []),
    ...leftovers.map(
      (leftover) => `a rehearsal left ${quoteText(leftover, 100)}. Muster tries every minute to remove it`,
    ),
    ...(drills?.due == null || (drills.passed !== null && drills.due > drills.today)
      ? []
      : [
          `${drills.passed === null ? `${application} has not passed a rehearsal yet` : 'the next rehearsal is due'}. Run \`/dr drill ${application}\` by ${formatDay(drills.due, drills.today)}`,
        ]),
  ];
}
