import type { Config } from '../../core/base/config/schema.ts';
import { mayDrill } from '../../core/base/mode.ts';
import { compareByTime } from '../../core/base/order.ts';
import { formatRefusal, refuse } from '../../core/base/refusals.ts';
import { type LedgerRecord, toEvents } from '../../core/events/events.ts';
import { findNewerVersionProblem } from '../../core/ledger/newer-version.ts';
import { foldOperation } from '../../core/operation/operation.ts';
import { HISTORY_PAGE_SIZE, type HistoryData, toPastOperation } from '../../core/report/history.ts';
import { formatHistory } from '../../core/report/history-message.ts';
import type { Ledger } from '../ledger/ledger.ts';
import type { Query, QueryContext } from '../slack/commands/query.ts';

/**
 * Lists past operations from the ledger. Pagination costs the same for any length of history: the application's lock
 * stream has exactly one event for each operation, so each page's sequence numbers can be computed.
 */
export const queryHistory: Query<'history'> = async function* (context, { application, page }) {
  const data =
    application === undefined
      ? await loadFleetHistory(context)
      : await loadApplicationHistory(context, application, page);
  if (data.page <= data.pages) {
    const { applications } = context.config;
    const apps = application === undefined ? Object.values(applications) : [applications[application]];
    yield { data, text: formatHistory(data, apps.some(mayDrill)) };
    return;
  }
  const refusal = refuse('no-such-page', {
    application: application ?? '',
    page: String(page),
    pages: `${data.pages} page${data.pages === 1 ? '' : 's'}`,
    last: String(data.pages),
  });
  yield { data: { refused: refusal.code }, text: formatRefusal(refusal) };
};

/** Accepts events from a newer Muster version, which exist after a rollback. Only their own operation is then unreadable. */
const readOperationStarts = (
  ledger: Ledger,
  application: string,
  beforeSeq?: number,
): Promise<readonly LedgerRecord[]> =>
  ledger.readNewest(ledger.app(application), HISTORY_PAGE_SIZE, beforeSeq, 'newer-too');

async function loadApplicationHistory(
  { config, ledger }: QueryContext,
  application: string,
  page: number,
): Promise<HistoryData> {
  const newestStarts = await readOperationStarts(ledger, application);
  const total = newestStarts.at(-1)?.event.seq ?? 0;
  const pages = Math.max(1, Math.ceil(total / HISTORY_PAGE_SIZE));
  const newestSeqOnPage = total - HISTORY_PAGE_SIZE * (page - 1);
  const startRecords =
    page === 1
      ? newestStarts
      : newestSeqOnPage < 1
        ? []
        : await readOperationStarts(ledger, application, newestSeqOnPage + 1);
  return { application, page, pages, total, ...(await loadPastOperations(ledger, config, startRecords.toReversed())) };
}

/** Returns the newest operations of all applications. For older ones, the caller names an application. */
async function loadFleetHistory({ config, ledger }: QueryContext): Promise<HistoryData> {
  const applications = Object.keys(config.applications);
  const startsByApplication = await Promise.all(applications.map((name) => readOperationStarts(ledger, name)));
  const total = startsByApplication.reduce((sum, records) => sum + (records.at(-1)?.event.seq ?? 0), 0);
  const startRecords = startsByApplication
    .flat()
    .toSorted((a, b) => compareByTime(b.event, a.event))
    .slice(0, HISTORY_PAGE_SIZE);
  return {
    application: null,
    applications,
    page: 1,
    pages: 1,
    total,
    ...(await loadPastOperations(ledger, config, startRecords)),
  };
}

async function loadPastOperations(
  ledger: Ledger,
  config: Config,
  startRecords: readonly LedgerRecord[],
): Promise<Pick<HistoryData, 'operations' | 'unreadable'>> {
  const ids = startRecords.flatMap(({ event }) => (event.type === 'operation-started' ? [event.data.operation] : []));
  const recordsByStream = await ledger.readAll(
    ids.flatMap((id) => [ledger.op(id), ledger.vote(id), ledger.abort(id)]),
    'newer-too',
  );
  const unreadableIds: string[] = [];
  const operations = ids.flatMap((id, index) => {
    const [events = [], votes = [], aborts = []] = recordsByStream.slice(3 * index, 3 * index + 3).map(toEvents);
    if (findNewerVersionProblem([...events, ...votes, ...aborts]) !== undefined) {
      unreadableIds.push(id);
      return [];
    }
    const operation = foldOperation(id, events, votes, aborts);
    return operation === undefined ? [] : [toPastOperation(operation, votes, config)];
  });
  return unreadableIds.length === 0 ? { operations } : { operations, unreadable: unreadableIds };
}
