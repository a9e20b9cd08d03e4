import type { Config } from '../../../core/base/config/schema.ts';
import { withSlashCommand } from '../../../core/base/slash-command.ts';
import { hasArmedApplication } from '../../../core/engine/armed.ts';
import { formatUnattendedPage, listUnattendedWaitKeys } from '../../../core/features/armed/page.ts';
import { publishPagerMessage } from '../../aws/pager.ts';
import { toCallFailure } from '../../base/errors.ts';
import { logError } from '../../base/log.ts';
import { type Ledger, loadOperation } from '../../engine/ledger.ts';

/**
 * Pages immediately when an automatic promote waits for a person, because no one may be awake. Concurrent pauses share
 * one page. Never throws, because that would delay Slack messages. After a failure the next event retries, and the
 * alarm `stuck` is the fallback.
 */
export async function pageIfArmedPromoteWaits(
  { config, ledger }: { readonly config: Config; readonly ledger: Ledger },
  operationIds: readonly string[],
): Promise<void> {
  const topicArn = config.paging?.topicArn;
  if (topicArn === undefined || !hasArmedApplication(config)) return;
  const results = await Promise.allSettled(
    operationIds.map(async (id) => {
      const operation = await loadOperation(ledger, id);
      const waitKeys = operation === undefined ? [] : listUnattendedWaitKeys(operation);
      if (operation === undefined || waitKeys.length === 0) return;
      const records = await ledger.read(ledger.view(id));
      const earlierPages = records.flatMap(({ event }) => (event.type === 'armed-paged' ? [event.data] : []));
      if (earlierPages.some((page) => page.keys.some((key) => waitKeys.includes(key)))) return;
      // Use a new incident name. The incident that announced the promote is still open, so reusing its name might
      // notify no one.
      const incidentName = `${id}-waits-${earlierPages.length + 1}`;
      const page = { incidentName, ...formatUnattendedPage(operation, config, new Date().toISOString()) };
      await publishPagerMessage(topicArn, withSlashCommand(page, config.slack.command));
      await ledger.append(ledger.view(id), () => ({ type: 'armed-paged', by: 'muster', data: { keys: waitKeys } }));
    }),
  );
  for (const result of results)
    if (result.status === 'rejected') logError('people may not be paged', { failure: toCallFailure(result.reason) });
}
