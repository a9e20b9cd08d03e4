import type { Config } from '../../../core/base/config/schema.ts';
import { hasArmedApplication } from '../../../core/operation/armed.ts';
import { formatUnattendedPage, listUnattendedWaitKeys } from '../../../core/watch/armed/page.ts';
import { publishPagerMessage } from '../../aws/pager.ts';
import { toCallFailure, tryCall } from '../../base/errors.ts';
import { logError } from '../../base/log.ts';
import { type Ledger, loadOperation } from '../../ledger/ledger.ts';
import { findLastArmedPage } from '../../slack/notify/view.ts';

/**
 * Pages immediately when an automatic promote waits for a person, because no one may be awake. Concurrent pauses share
 * one page. Never throws, because that would delay Slack messages. After a failure the next event retries, and the
 * alarm `stuck` is the fallback. Returns the operations whose message must add or drop its line about a failed page.
 */
export async function pageIfArmedPromoteWaits(
  { config, ledger }: { readonly config: Config; readonly ledger: Ledger },
  operationIds: readonly string[],
): Promise<readonly string[]> {
  if (!hasArmedApplication(config)) return [];
  const changedIds: string[] = [];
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
      const hadFailed = findLastArmedPage(records)?.type === 'armed-page-failed';
      const sent = await tryCall(publishPagerMessage(config, page));
      if (sent.ok === hadFailed) changedIds.push(id);
      if (!sent.ok) {
        const data = { error: sent.failure.text };
        if (!hadFailed) await ledger.append(ledger.view(id), () => ({ type: 'armed-page-failed', by: 'muster', data }));
        throw new Error(data.error);
      }
      await ledger.append(ledger.view(id), () => ({ type: 'armed-paged', by: 'muster', data: { keys: waitKeys } }));
    }),
  );
  for (const result of results)
    if (result.status === 'rejected') logError('people may not be paged', { failure: toCallFailure(result.reason) });
  return changedIds;
}
