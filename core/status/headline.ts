import { withManualAdvice } from '../base/manual-advice.ts';
import { formatModeLine, mayMove } from '../base/mode.ts';
import { PENDING_RECHECK, refusesMove } from '../events/verdict.ts';
import { formatPlannedRefusal, formatVerdict } from '../evidence/verdict/format.ts';
import { formatNotWatched } from '../operation/entrances.ts';
import { pickByMove } from '../plan/assessment/next-move.ts';
import { mayUsersFail } from '../plan/assessment/watch-findings.ts';
import { formatNoAnswerYet } from '../plan/placement/home.ts';
import { ROLLBACK_ADVICE } from '../plan/placement/rollback-advice.ts';
import { formatWriteNote, isOutage } from '../plan/placement/users.ts';
import { pickAvailabilityWording } from '../plan/untried-writes.ts';
import { escapeEntities, formatBold, formatList, quoteText } from '../wording/block-kit.ts';
import { capitalize, formatAge, formatSlackDateTime, formatSlackTime, getElapsed_s } from '../wording/text.ts';
import { formatMovedByHand, formatRoutedNowhere } from './board/facts.ts';
import {
  findHomeMaintenance,
  getNamedObstacle,
  getNextMove,
  getOfferedMove,
  isAdoptionDue,
  isAwayFromHome,
  isOnlyWriterLocated,
  isOutageAlerted,
  isPromoteDueDuringOperation,
  mayRollbackHelp,
  type StatusFacts,
} from './move-facts.ts';
import { formatRotationAdvice } from './rotation.ts';
import { describePageFailure } from './smoke-tests.ts';

const HALF_DAY_S = 12 * 3_600;

/** Returns a past time in the reader's zone, with its day unless it is recent. */
export const formatPastTime = (at: string, now: string): string =>
  getElapsed_s(at, now) < HALF_DAY_S ? formatSlackTime(at) : formatSlackDateTime(at);

/** Returns whether users are served, and where. It says "serves" only of what was observed. Pure. */
export function formatUsersLine(status: StatusFacts): string {
  const { application, at, awaySince, standby, twoWriters, users } = status;
  if (twoWriters !== undefined) return `*${application} has two writers.* ${escapeEntities(twoWriters)}`;
  const formatSince = (since: string | null): string => (since === null ? '' : ` since ${formatPastTime(since, at)}`);
  const formatOutage = (text: string): string =>
    users.outageSince === null
      ? formatBold(`${application} ${text}.`)
      : `${formatBold(`${application} ${text}`)}${formatSince(users.outageSince)}.`;
  if (users.isUnconfirmed) return `*${application} may be down:* its address did not answer once.`;
  const [region, ...otherRegions] = users.regions;
  const writeNote = escapeEntities(formatWriteNote(users));
  const pageFailure = describePageFailure(status);
  const { serves, from } = pickAvailabilityWording(users.areWritesUntried);
  switch (users.canWrite) {
    case 'unknown':
      if (users.alertSince !== undefined)
        return `*${application} has an open alert*${formatSince(users.alertSince)}. Some users may still fail.${writeNote}`;
      if (users.entranceFailure !== undefined)
        return `${formatBold(`${application}: ${escapeEntities(users.entranceFailure)}.`)}${users.writeDoubt === users.entranceFailure ? ' The main entrance passes its check.' : writeNote}`;
      return `*Muster cannot tell whether ${application} serves users.*${writeNote}`;
    case 'none':
      return `${formatOutage('does not serve users')}${writeNote}`;
    case 'some':
      return `${formatOutage('fails for some users')}${writeNote}${users.stoppedFunctions ? ` ${users.stoppedFunctions}.` : ''}`;
    case 'all':
      if (pageFailure !== undefined) return `*${application} passes its health check, but ${pageFailure}.*`;
      if (users.isNameClosed)
        return `*${application} looks healthy${region === undefined ? '' : ` in ${users.regions.join(' and ')}`}.*${writeNote}`;
      if (region === undefined) return `*${application} ${serves}.*`;
      if (otherRegions.length > 0) return `*${application} ${serves} ${from} ${users.regions.join(' and ')}.*`;
      return region === standby.region
        ? `*${application} ${serves} ${from} ${region},* its standby${awaySince === null ? '' : ','}${formatSince(awaySince)}.`
        : `*${application} ${serves} ${from} ${region},* its home.`;
  }
}

/**
 * Returns the second line of a status: the state of home, the running or possible operation, and where users are sent.
 * Omits facts that the to-do list below it states. Pure.
 */
export const formatSituation = (status: StatusFacts): string =>
  withManualAdvice(listSituation(status).join(' '), status.application, status);

/** Returns the sentences that a recheck has changed, together with the verdict. Returns '' if it changed none. */
export function formatSituationChange(status: StatusFacts, earlier: StatusFacts): string {
  const [sentences, earlierSentences] = [listSituation(status), listSituation(earlier)];
  if (sentences.join() === earlierSentences.join()) return '';

  // The first answer's doubt is bold, so the verdict that ends it must be too. Other verdicts are bold already.
  const { promote, verdict } = status;
  const moveState = formatMoveState(status);
  const needsBold =
    verdict.answer === 'ready' && promote.ready && promote.stay === null && moveState === formatReadiness(status);
  const news = sentences
    .filter((sentence) => sentence === moveState || !earlierSentences.includes(sentence))
    .map((sentence) => (sentence === moveState && needsBold ? formatBold(sentence) : sentence));
  return withManualAdvice(news.join(' '), status.application, status);
}

function listSituation(status: StatusFacts): readonly string[] {
  const { fence, followUps, operation, standby, unread: ledgerError } = status;
  const isListed = (kind: string): boolean => followUps.some((entry) => entry.kind === kind);
  const isUnfenced =
    operation === null && fence !== null && !fence.isConfirmed && !fence.isOpenForUsers && !isListed('fence');
  const rotationAdvice = formatRotationAdvice(status, isAwayFromHome(status));
  const obstacle = getNamedObstacle(status);

  return [
    rotationAdvice && `${rotationAdvice}.`,
    ledgerError === null
      ? undefined
      : `*Muster could not read its ledger* (${escapeEntities(ledgerError)}), so an operation may be under way. If that lasts, only the scripts can move it: docs/on-call/no-muster.md.`,
    formatShortServices(status),
    formatIdleStandby(status),
    formatHomeState(status),
    status.repairs && !status.writerDown ? escapeEntities(status.repairs) : undefined,
    formatMoveState(status),
    formatReadinessDuringOperation(status),
    formatRefusal(status),
    formatMissingRecords(status),
    formatRoutedNowhere(getNextMove(status), standby.region),
    // Add the dispute only while the application is away. At home, the promote's refusal already explains it.
    isAwayFromHome(status) && obstacle ? escapeEntities(`${formatBold(obstacle.why)} ${obstacle.next}`) : undefined,
    isAdoptionDue(status)
      ? `${formatMovedByHand(status.home.region)} To adopt the move: \`/dr promote ${status.application}\`.`
      : undefined,
    isAwayFromHome(status) && standby.follows === false && !isListed('standby') ? 'There is no standby.' : undefined,
    isUnfenced
      ? `${fence.region} is not confirmed to be stopped${fence.isAbandoned ? ', and Muster no longer fences it' : ''}.`
      : undefined,
    formatRouting(status),
    status.traffic.unresolved && formatBold(`DNS has no address for ${formatList(status.traffic.unresolved, 3)}.`),
    status.traffic.notWatched && formatNotWatched(status.traffic.notWatched),
    isAwayFromHome(status) && !mayMove(status) && fence === null
      ? `Muster stops nothing in ${status.home.region}: see that its workers stay off.`
      : undefined,
    formatModeLine(status.application, status),
  ].filter((sentence) => sentence !== undefined);
}

/** Unlike a button, a sentence need not wait for the second check of home, because it promises no method. */
function formatPromoteAdvice(status: StatusFacts, advice: string): string {
  const { isUnconfirmed: _, ...home } = status.home;
  return mayMove(status) ? (pickByMove(getNextMove({ ...status, home }).move, { promote: advice }) ?? '') : '';
}

function formatIdleStandby(status: StatusFacts): string | undefined {
  const { application, idleStandby } = status;
  if (idleStandby === undefined) return undefined;
  return `*${idleStandby}*${formatPromoteAdvice(status, ` \`/dr promote ${application}\` starts them.`)}`;
}

/**
 * Names the services that run below their active count. Advises another promote to scale them up, unless the reconciler
 * is already starting services that the move skipped.
 */
function formatShortServices({ application, followUps, shortServices, standby }: StatusFacts): string | undefined {
  if (shortServices === undefined) return undefined;
  const isRetried = followUps.some((entry) => entry.kind === 'skipped' && entry.unstarted !== undefined);
  const advice = isRetried ? '' : ` If it needs more capacity: \`/dr promote ${application}\`.`;
  return `*In ${standby.region}, ${formatList(shortServices, 3)}.*${advice}`;
}

/**
 * Returns whether the status rests on a single failure and needs a recheck. Home needs no recheck while the application
 * is away, because no move depends on its verdict.
 */
export const isAwaitingVerdict = (status: StatusFacts): boolean =>
  status.isRecheckPending === true ||
  status.users.isUnconfirmed === true ||
  (status.home.isUnconfirmed === true && !isAwayFromHome(status));

/** Returns whether home is impaired only because people have stopped its old database, as Muster advises. */
export const isOnlyOldDatabaseDown = ({ followUps, home }: StatusFacts): boolean =>
  followUps.some(
    (entry) => entry.kind === 'standby' && entry.region === home.region && entry.oldDatabase === 'stopped',
  ) &&
  home.parts.every(
    ({ part, verdict }) => ['database', 'capacity'].includes(part) || ['healthy', 'unknown'].includes(verdict),
  );

function formatHomeState(status: StatusFacts): string | undefined {
  const { home, operation, users } = status;
  const isAway = isAwayFromHome(status);
  // After an alert, a second message may never come, so the first one must not announce it.
  if (home.isUnconfirmed && !isAway && !isOutageAlerted(status)) return `${formatNoAnswerYet(home.region)}.`;
  if (home.isUnconfirmed && home.verdict === 'impaired') return `Parts of ${home.region} do not answer.`;
  switch (isOnlyOldDatabaseDown(status) ? 'healthy' : home.verdict) {
    case 'lost':
      return `${home.region} does not answer.`;
    case 'impaired':
      if (status.repairs !== undefined && home.parts.filter(({ since }) => since !== null).length === 1 && !isAway)
        return undefined;
      if (users.alertSince !== undefined && home.parts.every(({ since }) => since === null)) return undefined;
      if (mayRollbackHelp(status)) return ROLLBACK_ADVICE;
      if (home.lacksRights) return `AWS denies Muster’s calls in ${home.region}.`;
      return findHomeMaintenance(status) ?? `Parts of ${home.region} fail.`;
    case 'healthy':
      return operation === null && !status.twoWriters && (isAway || (users.canWrite === 'all' && !users.isUnconfirmed))
        ? `${home.region} ${isAway ? 'answers' : 'is healthy'}.`
        : undefined;
    default:
      return undefined;
  }
}

function formatMoveState(status: StatusFacts): string | undefined {
  const { application, at, awaySince, operation, standby, users } = status;
  if (operation !== null) {
    const { kind, now: phaseText, requestedAt, requester, url } = operation;
    const link = url === null ? '' : ` <${url}|Open its message>.`;
    return `*${kind === 'unfence' ? 'An' : 'A'} ${kind} is under way:* ${escapeEntities(phaseText)}. ${quoteText(requester, 80)} requested it ${formatAge(getElapsed_s(requestedAt, at))}.${link}`;
  }
  if (isAwayFromHome(status) && isOnlyWriterLocated(status))
    return `Its database writer is in ${standby.region}, its standby.`;
  if (isAwayFromHome(status))
    return users.canWrite === 'all' && users.regions.includes(standby.region)
      ? undefined
      : `${application} was moved to ${standby.region}, its standby${awaySince === null ? '' : ` (${formatPastTime(awaySince, at)})`}.`;
  return [formatStayAdvice(status), formatReadiness(status)].filter(Boolean).join(' ');
}

/** Returns the advice against a promote that users do not seem to need, or undefined if the plan has no such objection. */
export function formatStayAdvice({ home, promote, standby, traffic, users }: StatusFacts): string | undefined {
  if (!promote.ready || home.isUnconfirmed || !promote.objections?.some(({ code }) => code === 'users-served'))
    return undefined;
  const tryWriteAdvice = 'Try a write yourself before you move.';
  if (users.writeDoubt !== undefined || users.isNameClosed) return tryWriteAdvice;
  if ((traffic.led.to === standby.region || traffic.led.to === 'both') && !users.regions.includes(home.region))
    return users.areWritesUntried
      ? tryWriteAdvice
      : `${standby.region} serves its users, so do not move. Check its capacity.`;
  return users.alertSince === undefined
    ? 'Muster’s requests succeed, so do not move unless your own monitoring shows that users fail.'
    : tryWriteAdvice;
}

function formatReadiness(status: StatusFacts): string {
  const { application, standby, users, verdict } = status;
  if (verdict.reasons[0] === PENDING_RECHECK)
    return isOutageAlerted(status)
      ? `Standby ${standby.region}: no known fault.`
      : `*Muster is checking whether ${application} can move:* ${PENDING_RECHECK.what}.`;
  const canRecord = !verdict.reasons.some(({ source }) => source === 'signing');
  const isPromoteSettled =
    !status.isRecheckPending || (isOutageAlerted(status) && getOfferedMove(status).move !== undefined);
  const needsAdvice = verdict.answer !== 'ready' && isOutage(users) && isPromoteSettled;
  const verdictText = formatVerdict(application, standby.region, verdict, status, isOutage(users), mayUsersFail(users));
  return `${verdictText}${needsAdvice && canRecord ? formatPromoteAdvice(status, ' You can still promote.') : ''}`;
}

/** At home, the verdict stands before this sentence, and the next action follows it. */
function formatRefusal({ application, operation, verdict }: StatusFacts): string | undefined {
  const { plannedRefusal, reasons } = verdict;
  if (plannedRefusal === undefined || operation !== null) return undefined;
  if (refusesMove(verdict, 'promote')) return formatPlannedRefusal(plannedRefusal, reasons[0]?.what);
  return `${formatPlannedRefusal(plannedRefusal)} Run \`/dr readiness ${application}\`.`;
}

function formatReadinessDuringOperation(status: StatusFacts): string | undefined {
  if (!isPromoteDueDuringOperation(status)) return undefined;
  return `${formatReadiness(status)}${status.promote.ready ? ` A promote ends the ${status.operation?.kind}.` : ''}`;
}

/** Says that Muster's own checks are late or unread. At home, the verdict on readiness says so. */
export function formatMissingRecords(status: StatusFacts): string | undefined {
  const reason = status.verdict.reasons.find(({ source }) => source === 'records' || source === 'signing');
  if (reason === undefined || !isAwayFromHome(status) || status.unread !== null) return undefined;
  return `${quoteText(capitalize(reason.what), 200)}. ${capitalize(reason.fix)}.`;
}

/** Returns where users are sent, unless the first line has said it. */
export function formatRouting(status: StatusFacts): string | undefined {
  const { standby, traffic, users } = status;
  const { to: routedTo } = traffic.led;
  if (routedTo === null) return 'Muster does not know where users are sent.';
  if (routedTo === 'both' && standby.rotation === 'in' && users.canWrite === 'all') return undefined;
  if (traffic.leftAtHome) return `Users of ${formatList(traffic.leftAtHome, 3)} are sent to ${status.home.region}.`;
  if (routedTo === 'both') return 'Users are sent to both regions.';
  if (routedTo === 'neither') return status.repairs ? undefined : 'Users are sent to neither region.';
  const isSaid =
    (users.canWrite === 'all' && users.regions.includes(routedTo)) ||
    (isAwayFromHome(status) && routedTo === standby.region);
  return isSaid ? undefined : `Users are sent to ${routedTo}.`;
}

/** Returns a sentence on whether Muster would currently promote an armed application by itself. */
export function formatArmedStatus(status: StatusFacts): string {
  if (status.locks.length > 0) return '*Armed,* but the lock keeps Muster from promoting it.';
  if (status.armedHold !== undefined && !isAwayFromHome(status))
    return `*Armed,* but blocked: ${quoteText(status.armedHold, 300)}.`;
  return isAwayFromHome(status)
    ? '*Armed* once it is home again.'
    : '*Armed:* Muster promotes it by itself only if all of home is silent.';
}
