import type { Config } from '../../core/base/config/schema.ts';
import { toEvents } from '../../core/events/events.ts';
import type { VerdictRecords } from '../../core/evidence/verdict/verdict.ts';
import { findJobsVisit } from '../../core/jobs/visit-news.ts';
import { RECENT_OPERATION_COUNT } from '../../core/ledger/operation-index.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { isPassedDrill } from '../../core/reminders/open-issues.ts';
import type { StatusLedgerRecords } from '../../core/status/ledger-records.ts';
import { readVisitJobs } from '../jobs/standby-visit.ts';
import type { Ledger } from '../ledger/ledger.ts';
import { readLiveRecords } from '../ledger/live-records.ts';
import { loadBackToPassedDrill } from '../reminders/passed-drill.ts';

/**
 * Reads the drill, readiness and watch records for an application's status. `pendingOperations` must start with all of
 * the application's recent operations.
 */
export async function loadStatusRecords(
  { config, ledger }: { readonly config: Config; readonly ledger: Ledger },
  application: string,
  pendingOperations: Promise<readonly Operation[]>,
  pendingVerdictRecords: Promise<VerdictRecords>,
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
  const app = config.applications[application];
  const visit = app && findJobsVisit(verdictRecords.watched, app, Date.now());
  return {
    ...(visit && { visitJobs: await readVisitJobs(ledger, application, visit) }),
    drillEvents,
    operations: hasLastDrill ? recentOperations : await loadBackToPassedDrill({ config, ledger }, application),
    ...verdictRecords,
  };
}
