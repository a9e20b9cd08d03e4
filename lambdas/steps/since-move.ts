import type { Operation } from '../../core/operation/operation.ts';
import { listOperationsSinceMoveAway } from '../../core/steps/report/failback-summary.ts';
import type { Ledger } from '../ledger/ledger.ts';
import { loadOperationsBackTo } from '../ledger/recent-operations.ts';

/** Returns the promote that `operation` reverses, however old it is, and all later operations. Oldest first. */
export async function loadOperationsSinceMove(ledger: Ledger, operation: Operation): Promise<readonly Operation[]> {
  const { operations } = await loadOperationsBackTo(
    ledger,
    operation.application,
    (candidate) => listOperationsSinceMoveAway([operation, candidate], operation).length > 0,
  );
  return listOperationsSinceMoveAway(operations, operation);
}
