import { withSlashCommand } from '../../../core/base/slash-command.ts';
import { findLargestGroup } from '../../../core/config/groups.ts';
import type { LedgerEvent } from '../../../core/engine/ledger.ts';
import {
  type AvailabilityChange,
  areUsersAffected,
  chooseWatchMessageDestination,
  GROUP_PAGE_WINDOW_MS,
} from '../../../core/features/watch/notifications.ts';
import { formatGroupPagerLine, formatOutagePagerText } from '../../../core/features/watch/watch-message.ts';
import { listAvailabilityChanges } from '../../../core/steps/report/detected-outage.ts';
import { publishPagerMessage } from '../../aws/pager.ts';
import type { WatchTarget } from './watch-target.ts';

/** Marks an outage for a page, or as damped if it follows closely on one that people were told of. */
export function markForPaging(
  { config }: WatchTarget,
  change: AvailabilityChange,
  history: readonly LedgerEvent[],
): AvailabilityChange {
  if (!areUsersAffected(change)) return change;
  if (chooseWatchMessageDestination(change, history, Date.now()) !== 'channel') return { ...change, isDamped: true };
  return config.paging === undefined ? change : { ...change, needsPage: true };
}

/** Pages for the newest change that needs a page, while users are affected and until SNS has accepted one. */
export async function pageOutage(target: WatchTarget, history: readonly LedgerEvent[]): Promise<void> {
  const { config, ledger, name } = target;
  const changes = listAvailabilityChanges(history);
  const [newestChange, changeToPage] = [changes.at(-1), changes.findLast(({ data }) => data.needsPage)];
  if (config.paging === undefined || !newestChange || !changeToPage || !areUsersAffected(newestChange.data)) return;
  const stream = ledger.watch(`${name}/outage-pages`);
  // A second page is better than none.
  const [lastPage] = await ledger.readNewest(stream, 1).catch(() => []);
  if (lastPage?.event.type === 'outage-paged' && lastPage.event.data.changeSeq >= changeToPage.seq) return;
  await sendOutagePage(target, config.paging.topicArn, changeToPage.data);
  const event = { type: 'outage-paged', by: 'muster', data: { changeSeq: changeToPage.seq } } as const;
  await ledger.append(stream, () => event, 'newest-only');
}

/** The applications of a group take turns, so the next one pages only if the page before was not sent. */
async function sendOutagePage(
  { config, ledger, name, app, lastPageAttemptByGroup }: WatchTarget,
  topicArn: string,
  change: AvailabilityChange,
): Promise<void> {
  const send = (subject: string, ...extraLines: readonly string[]): Promise<void> => {
    const text = withSlashCommand(
      [formatOutagePagerText(name, change, app), ...extraLines].join('\n'),
      config.slack.command,
    );
    return publishPagerMessage(topicArn, { incidentName: `watch-${name}-${change.since}`, subject, text });
  };
  const subject = `Muster: users of ${name} are not served`;
  const group = findLargestGroup(config, name)?.name;
  if (group === undefined) return send(subject);
  const pageGroup = async (): Promise<void> => {
    const stream = ledger.watch(`${group}/pages`);
    // A second page is better than none.
    const [lastPage] = await ledger.readNewest(stream, 1).catch(() => []);
    if (lastPage !== undefined && Date.now() - Date.parse(lastPage.event.at) < GROUP_PAGE_WINDOW_MS) return;
    await send(`${subject} (group ${group})`, formatGroupPagerLine(group, change, app));
    const event = { type: 'group-paged', by: 'muster', data: { application: name } } as const;
    await ledger.append(stream, () => event, 'newest-only');
  };
  const queuedPage = (lastPageAttemptByGroup.get(group) ?? Promise.resolve()).then(pageGroup, pageGroup);
  lastPageAttemptByGroup.set(group, queuedPage);
  return queuedPage;
}
