import type { Config } from '../../core/base/config/schema.ts';
import { type LedgerEvent, toEvents } from '../../core/events/events.ts';
import type { Operation } from '../../core/operation/operation.ts';
import type { OperationReport } from '../../core/report/content.ts';
import { buildReportContext } from '../../core/report/context.ts';
import type { ReportSources } from '../../core/report/posted-files.ts';
import { buildReport } from '../../core/report/report.ts';
import { hashText } from '../base/digest.ts';
import { type Ledger, loadOperationWithHistory, tryLoadOperations } from '../ledger/ledger.ts';

/** The number of operations, with the reported one, that the report reads for the durations of earlier runs. */
const MAX_PAST_RUNS = 12;
const STARTS_PER_READ = 100;

interface LoadedReport {
  readonly report: OperationReport;
  readonly operation: Operation;
  readonly sources: ReportSources;
}

/** Returns the report of an operation from the present ledger, or undefined for an unknown id. */
export async function loadReport(ledger: Ledger, config: Config, id: string): Promise<LoadedReport | undefined> {
  const loaded = await loadOperationWithHistory(ledger, id);
  if (loaded === undefined) return undefined;

  const { operation, history } = loaded;
  const [operations, drillRecords] = await Promise.all([
    listIdsUpTo(ledger, operation).then((ids) => tryLoadOperations(ledger, ids)),
    ledger.read(ledger.drill(operation.application)),
  ]);
  // An operation that a newer Muster version wrote is skipped, so that the report still loads.
  const readableOperations = operations.flatMap((result) => (result instanceof Error ? [] : (result ?? [])));
  const sources = { op: history.events, vote: history.votes, drill: toEvents(drillRecords) };

  const context = buildReportContext(operation, readableOperations, sources.drill);
  return { report: buildReport(operation, history, config, context, hashText), operation, sources };
}

/** Returns the ids of the operations that end with this one, oldest first. Later ones would change the report's hash. */
async function listIdsUpTo(ledger: Ledger, { id, application, request }: Operation): Promise<readonly string[]> {
  const isEarlier = ({ at }: LedgerEvent): boolean => at < request.draftedAt;
  let events: readonly LedgerEvent[] = [];
  while (events.filter(isEarlier).length < MAX_PAST_RUNS && events[0]?.seq !== 1) {
    const older = await ledger.readNewest(ledger.app(application), STARTS_PER_READ, events[0]?.seq, 'newer-too');
    if (older.length === 0) break;
    events = [...toEvents(older), ...events];
  }

  const starts = events.filter((event) => event.type === 'operation-started');
  const ownIndex = starts.findLastIndex(({ data }) => data.operation === id);
  // An operation that never took the application's lock has no entry.
  const startsUpToOwn = ownIndex === -1 ? starts.filter(isEarlier) : starts.slice(0, ownIndex + 1);
  return startsUpToOwn.slice(-MAX_PAST_RUNS).map(({ data }) => data.operation);
}
