import { withSlashCommand } from '../../../core/base/slash-command.ts';
import { findLargestGroup } from '../../../core/config/groups.ts';
import type { LedgerEvent } from '../../../core/engine/ledger.ts';
import {
  type AvailabilityChange,
  areUsersAffected,
  chooseAlertDestination,
  GROUP_PAGE_WINDOW_MS,
} from '../../../core/features/watch/notifications.ts';
import { formatGroupPageLine, formatOutagePage } from '../../../core/features/watch/watch-message.ts';
import { publishPagerMessage } from '../../aws/pages.ts';
import type { WatchTarget } from './watch-target.ts';

/**
 * Pages people once, in addition to Slack. People who were just paged are already looking. The applications of a group
 * take turns, so the next one pages only if the page before was not sent.
 */
export async function pageOutage(
  { config, ledger, name, app, lastPageAttemptByGroup }: WatchTarget,
  change: AvailabilityChange,
  history: readonly LedgerEvent[],
): Promise<void> {
  const { topicArn } = config.paging ?? {};
  if (topicArn === undefined || !areUsersAffected(change)) return;
  if (chooseAlertDestination(change, history, Date.now()) !== 'channel') return;
  const send = (subject: string, ...extraLines: readonly string[]): Promise<void> => {
    const text = withSlashCommand(
      [formatOutagePage(name, change, app), ...extraLines].join('\n'),
      config.slack.command,
    );
    return publishPagerMessage(topicArn, { name: `watch-${name}-${change.since}`, subject, text });
  };
  const subject = `Muster: users of ${name} are not served`;
  const group = findLargestGroup(config, name)?.name;
  if (group === undefined) return send(subject);
  const pageGroup = async (): Promise<void> => {
    const stream = ledger.watch(`${group}/pages`);
    // A second page is better than none.
    const [lastPageRecord] = await ledger.readNewest(stream, 1).catch(() => []);
    if (lastPageRecord !== undefined && Date.now() - Date.parse(lastPageRecord.event.at) < GROUP_PAGE_WINDOW_MS) return;
    await send(`${subject} (group ${group})`, formatGroupPageLine(group, change));
    const event = { type: 'group-paged', by: 'muster', data: { application: name } } as const;
    await ledger.append(stream, () => event, 'newest-only');
  };
  const queuedPage = (lastPageAttemptByGroup.get(group) ?? Promise.resolve()).then(pageGroup, pageGroup);
  lastPageAttemptByGroup.set(group, queuedPage);
  return queuedPage;
}
