import type { Config } from '../../core/base/config/schema.ts';
import { toEvents } from '../../core/events/events.ts';
import { findJobsVisit } from '../../core/jobs/visit-news.ts';
import { RECENT_OPERATION_COUNT } from '../../core/ledger/operation-index.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { isPassedDrill } from '../../core/reminders/open-issues.ts';
import type { ListRecords, StatusLedgerRecords } from '../../core/status/ledger-records.ts';
import { tryCall } from '../base/errors.ts';
import type { ReadVerdictRecords } from '../evidence/verdict-records.ts';
import { readVisitJobs } from '../jobs/standby-visit.ts';
import type { Ledger } from '../ledger/ledger.ts';
import { readLiveRecords } from '../ledger/live-records.ts';
import { loadBackToPassedDrill } from '../reminders/passed-drill.ts';

/** Adds what has become of the jobs of users whom DNS alone led to the standby. The verdict does not need that. */
export const withVisitJobs =
  (ledger: Ledger, readRecords: ReadVerdictRecords): ReadVerdictRecords =>
  async (application, app): Promise<ListRecords> => {
    const records = await readRecords(application, app);
    const visit = findJobsVisit(records.watched, app, Date.now());
    const visitJobs = visit && (await tryCall(readVisitJobs(ledger, application, visit)));
    return visitJobs?.ok ? { ...records, visitJobs: visitJobs.value } : records;
  };

/**
 * Reads the drill, readiness and watch records for an application's status. `pendingOperations` must start with all of
 * the application's recent operations.
 */
export async function loadStatusRecords(
  { config, ledger }: { readonly config: Config; readonly ledger: Ledger },
  application: string,
  pendingOperations: Promise<readonly Operation[]>,
  pendingVerdictRecords: Promise<ListRecords>,
): Promise<StatusLedgerRecords> {
  const [drillRecords, verdictRecords, recentOperations] = await Promise.all([
    readLiveRecords(ledger, ledger.drill(application)),
    pendingVerdictRecords,
    pendingOperations,
  ]);
  const drillEvents = toEvents(drillRecords);
  const hasLastDrill =
    recentOperations.length < RECENT_OPERATION_COUNT ||
    recentOperations.slice(0, RECENT_OPERATION_COUNT).some((operation) => isPassedDrill(operation, config));
  return {
    drillEvents,
    operations: hasLastDrill ? recentOperations : await loadBackToPassedDrill({ config, ledger }, application),
    ...verdictRecords,
  };
}
