import type { Config } from '../../../core/base/config/schema.ts';
import { toEvents } from '../../../core/engine/ledger.ts';
import type { Operation } from '../../../core/engine/operation.ts';
import { foldReminders } from '../../../core/features/reminders/fold.ts';
import { isPassedDrill, isPipelineRehearsal } from '../../../core/features/reminders/open-issues.ts';
import type { StatusLedgerRecords } from '../../../core/features/status/ledger-records.ts';
import { type Ledger, loadOperation } from '../../engine/ledger.ts';
import { getLatestReadiness, readLastReadinessRunTime, readReadinessHistory } from '../../engine/readiness-history.ts';
import { loadOperationsBackTo } from '../../engine/recent-operations.ts';

/** Reads the ledger's other records of an application. The newest operations are enough, however many there are. */
export async function loadStatusRecords(
  { config, ledger }: { readonly config: Config; readonly ledger: Ledger },
  application: string,
  pendingOperations: Promise<readonly Operation[]>,
): Promise<StatusLedgerRecords> {
  const [drillRecords, readinessHistory, readinessCheckedAt, watchRecords, recentOperations] = await Promise.all([
    ledger.read(ledger.drill(application)),
    readReadinessHistory(ledger, application, 1),
    readLastReadinessRunTime(ledger),
    // Each change is followed by an event that says where people were told of it.
    ledger.readNewest(ledger.watch(application), 2),
    pendingOperations,
  ]);
  const drillEvents = toEvents(drillRecords);
  const lastChangeEvent = toEvents(watchRecords).findLast((event) => event.type === 'service-changed');
  const isPassed = (operation: Operation): boolean => isPassedDrill(operation, config);
  // A pipeline's rehearsals push people's own out of the newest operations, long before a reminder names it.
  const olderOperations = recentOperations.some((operation) => isPipelineRehearsal(operation, config))
    ? (await loadOperationsBackTo(ledger, application, isPassed, { isRelevant: () => true })).operations
    : await loadOlderPassedDrill(ledger, drillEvents, recentOperations);
  return {
    drillEvents,
    operations: [...recentOperations, ...olderOperations],
    readiness: getLatestReadiness(readinessHistory),
    readinessCheckedAt,
    lastAvailabilityChange: lastChangeEvent?.type === 'service-changed' ? lastChangeEvent.data : undefined,
  };
}

/** Reminders name the drill that last passed, however many operations came since. */
async function loadOlderPassedDrill(
  ledger: Ledger,
  drillEvents: StatusLedgerRecords['drillEvents'],
  recentOperations: readonly Operation[],
): Promise<readonly Operation[]> {
  const passedDrillId = foldReminders(drillEvents).turns.at(-1)?.lastPassedDrillId;
  if (passedDrillId == null || recentOperations.some(({ id }) => id === passedDrillId)) return [];
  const drillOperation = await loadOperation(ledger, passedDrillId);
  return drillOperation === undefined ? [] : [drillOperation];
}
