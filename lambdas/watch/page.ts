import { mayMove } from '../../core/base/mode.ts';
import { findLargestGroup } from '../../core/config/groups.ts';
import type { LedgerEvent } from '../../core/events/events.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { isPageRepeatDue } from '../../core/operation/page-repeat.ts';
import { isPagedByReconciler } from '../../core/reconciler/waiting-move.ts';
import { listAvailabilityChanges } from '../../core/steps/report/detected-outage.ts';
import { explainKnownHold, formatArmedPageWarning, listBlockedMemberLines } from '../../core/watch/armed/known-hold.ts';
import { findCoveringMute, type Maintenance } from '../../core/watch/muted-outage.ts';
import {
  type AvailabilityChange,
  chooseWatchMessageDestination,
  GROUP_PAGE_WINDOW_MS,
  hasOnlyWriteWarning,
  isUrgent,
} from '../../core/watch/notifications.ts';
import {
  findUnfinishedMoveEnd,
  formatRepeatedPageLine,
  formatUnfinishedMovePage,
  hasPersonDecidedToStay,
} from '../../core/watch/reaction.ts';
import { formatGroupPagerLine, formatOutagePagerText } from '../../core/watch/watch-message.ts';
import { doesSubjectFit, publishPagerMessage } from '../aws/pager.ts';
import { loadActiveLocks } from '../flows/person-locks.ts';
import { loadOperationsBackTo } from '../ledger/recent-operations.ts';
import type { WatchTarget } from './watch-target.ts';

/** When a mute stops applying, only a group's page of the last minute makes another needless. */
const UNMUTED_GROUP_WINDOW_MS = 60_000;

const formatSubject = (name: string): string => `Muster: users of ${name} are not served`;

/**
 * Appends the group and the lost region. Companies route pages by the start of the subject, so long names first shorten
 * the cause, and then displace the group, which the page's text names too.
 */
function completeSubject(start: string, lostRegion: string | undefined, group?: string): string {
  const withGroup = group === undefined ? start : `${start} (group ${group})`;
  if (lostRegion === undefined) return withGroup;
  const subjects = [withGroup, start].flatMap((head) => [
    `${head}: ${lostRegion} does not answer`,
    `${head}: ${lostRegion} is lost`,
  ]);
  return subjects.find(doesSubjectFit) ?? withGroup;
}

/** Sets `needsPage` on an outage, or `isDamped` if it closely follows an outage that was already reported. */
export function markForPaging(change: AvailabilityChange, history: readonly LedgerEvent[]): AvailabilityChange {
  if (!isUrgent(change) || change.isMuteEdit) return change;
  if (chooseWatchMessageDestination(change, history, Date.now()) !== 'channel') return { ...change, isDamped: true };
  return { ...change, needsPage: true };
}

/**
 * Pages for the newest change that needs a page, as long as users are affected. Retries until SNS accepts the page,
 * then repeats it until a person decides to stay. Repeats use the same incident name, so an acknowledged incident does
 * not ring again. A move that ends unfinished opens a new incident at once.
 */
export async function pageOutage(
  target: WatchTarget,
  history: readonly LedgerEvent[],
  maintenance: Maintenance,
): Promise<'sent' | undefined> {
  if (findCoveringMute(maintenance) !== undefined) return;
  const { config, ledger, name } = target;
  const { hasLostRegion, lostServingRegion } = maintenance;
  const changes = listAvailabilityChanges(history);
  const [newestChange, changeToPage] = [changes.at(-1), changes.findLast(({ data }) => data.needsPage)];
  if (!newestChange || !changeToPage || !isUrgent(newestChange.data)) return;

  const stream = ledger.watch(`${name}/outage-pages`);
  // If the ledger cannot be read, page anyway. A duplicate page is better than none.
  const [lastPage] = await ledger.readNewest(stream, 1).catch(() => []);
  const { since, unmutedBy } = changeToPage.data;
  const isRepeat = lastPage?.event.type === 'outage-paged' && lastPage.event.data.changeSeq >= changeToPage.seq;
  // Only `verify.writeUrl` may be broken. Repeats would make people mute the application, and so its real outages.
  if (isRepeat && hasOnlyWriteWarning(changeToPage.data)) return;
  const operations = isRepeat ? (await loadOperationsBackTo(ledger, name)).operations : [];
  if (isRepeat && !(await isRepeatDue(target, operations, since, lastPage.event.at))) return;

  const unfinishedAt = findUnfinishedMoveEnd(operations) ?? '';
  // The alert's evidence and advice are outdated if a move has changed the application since.
  const isOutdated = unfinishedAt > changeToPage.at;
  const lastLines = isRepeat ? [formatRepeatedPageLine(name, mayMove(target.app), hasLostRegion)] : [];
  // People may have acknowledged the incident before they muted it, so a page after a mute opens a new one.
  const alertedAt = unmutedBy || hasOnlyWriteWarning(changeToPage.data) ? changeToPage.at : since;
  const incidentName = `watch-${name}-${isOutdated ? unfinishedAt : alertedAt}`;

  if (isOutdated)
    await publishPagerMessage(config, {
      incidentName,
      subject: completeSubject(formatSubject(name), lostServingRegion),
      text: [formatUnfinishedMovePage(name, since), ...lastLines].join('\n'),
    });
  else await sendOutagePage(target, incidentName, { ...newestChange.data, since }, lastLines, lostServingRegion);

  const event = { type: 'outage-paged', by: 'muster', data: { changeSeq: changeToPage.seq } } as const;
  await ledger.append(stream, () => event);
  return 'sent';
}

async function isRepeatDue(
  { ledger, name }: WatchTarget,
  operations: readonly Operation[],
  outageSince: string,
  pagedAt: string,
): Promise<boolean> {
  // The request that replaces a paused move ends it too, but people are then at work.
  const hasJustEnded = operations[0]?.ended !== undefined && (findUnfinishedMoveEnd(operations) ?? '') > pagedAt;
  if (!hasJustEnded && !isPageRepeatDue(pagedAt, Date.now())) return false;
  const locks = await loadActiveLocks(ledger, name);
  return !operations.some(isPagedByReconciler) && !hasPersonDecidedToStay(outageSince, operations, locks);
}

/** Sends the page. A group's applications page sequentially, and each skips its page if the group was just paged. */
async function sendOutagePage(
  { config, ledger, name, app, lastPageAttemptByGroup, armedFactsByApp }: WatchTarget,
  incidentName: string,
  change: AvailabilityChange,
  lastLines: readonly string[],
  lostRegion: string | undefined,
): Promise<void> {
  const group = findLargestGroup(config, name)?.name;
  const start = hasOnlyWriteWarning(change) ? `Muster: test writes of ${name} fail` : formatSubject(name);
  const send = (...extraLines: readonly string[]): Promise<void> => {
    const armedWarning = app.armed && formatArmedPageWarning(armedFactsByApp.get(name));
    const text = [formatOutagePagerText(name, change, app, armedWarning), ...extraLines, ...lastLines].join('\n');
    return publishPagerMessage(config, { incidentName, subject: completeSubject(start, lostRegion, group), text });
  };

  if (group === undefined) return send();

  const members = (config.groups?.[group] ?? []).flat();
  const memberApps = members.map((member) => config.applications[member]);
  const isBlocked = (member: string): boolean => {
    const facts = config.applications[member]?.armed && armedFactsByApp.get(member);
    return member !== name && facts !== undefined && explainKnownHold(facts) !== undefined;
  };
  const pageGroup = async (): Promise<void> => {
    // A page about test writes must not take the place of the page of an outage that follows.
    const stream = ledger.watch(`${group}/${hasOnlyWriteWarning(change) ? 'write-pages' : 'pages'}`);
    // If the ledger cannot be read, page anyway. A duplicate page is better than none.
    const [lastPage] = await ledger.readNewest(stream, 1).catch(() => []);
    const window_ms = change.unmutedBy && lastLines.length === 0 ? UNMUTED_GROUP_WINDOW_MS : GROUP_PAGE_WINDOW_MS;
    if (lastPage !== undefined && Date.now() - Date.parse(lastPage.event.at) < window_ms) return;

    // The first application pages without waiting for the others. It records the page only afterwards, because
    // otherwise no member would page if SNS refused it.
    await send(
      formatGroupPagerLine(group, change, app, memberApps),
      ...listBlockedMemberLines(members.filter(isBlocked)),
    );
    const event = { type: 'group-paged', by: 'muster', data: { application: name } } as const;
    await ledger.append(stream, () => event);
  };

  const queuedPage = (lastPageAttemptByGroup.get(group) ?? Promise.resolve()).then(pageGroup, pageGroup);
  lastPageAttemptByGroup.set(group, queuedPage);
  return queuedPage;
}
