import type { Config } from '../../../core/base/config/schema.ts';
import { toEvents } from '../../../core/engine/ledger/ledger.ts';
import type { Operation } from '../../../core/engine/operation.ts';
import type { OperationReport } from '../../../core/features/report/content.ts';
import { buildReportContext } from '../../../core/features/report/context.ts';
import { buildReport } from '../../../core/features/report/report.ts';
import { hashText } from '../../base/digest.ts';
import { type Ledger, loadOperationWithHistory, tryLoadOperations } from '../../engine/ledger.ts';

/** The number of recent operations that the report reads for the durations of earlier runs. */
const MAX_PAST_RUNS = 12;

/** Returns the report of an operation from the present ledger, or undefined for an unknown id. */
export async function loadReport(ledger: Ledger, config: Config, id: string): Promise<OperationReport | undefined> {
  const loaded = await loadOperationWithHistory(ledger, id);
  if (loaded === undefined) return undefined;
  const { operation, history } = loaded;
  const { application } = operation;
  const [recentOperations, drillRecords] = await Promise.all([
    loadReadableOperations(ledger, application),
    ledger.read(ledger.drill(application)),
  ]);
  const context = buildReportContext(operation, recentOperations, toEvents(drillRecords));
  return buildReport(operation, history, config, context, hashText);
}

/** Returns the newest operations, oldest first. Skips any that a newer Muster version wrote, so the report still loads. */
async function loadReadableOperations(ledger: Ledger, application: string): Promise<readonly Operation[]> {
  const startEvents = toEvents(await ledger.readNewest(ledger.app(application), MAX_PAST_RUNS, undefined, 'newer-too'));
  const ids = startEvents.flatMap((event) => (event.type === 'operation-started' ? [event.data.operation] : []));
  return (await tryLoadOperations(ledger, ids)).flatMap((result) =>
    result === undefined || result instanceof Error ? [] : [result],
  );
}
