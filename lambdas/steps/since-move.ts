import type { Operation } from '../../core/engine/operation.ts';
import { listOperationsSinceMoveAway } from '../../core/steps/report/failback-summary.ts';
import type { Ledger } from '../engine/ledger.ts';
import { loadOperationsBackTo } from '../engine/recent-operations.ts';

/** Returns the move away that `operation` reverses, however long ago, and the operations since. Oldest first. */
export async function loadOperationsSinceMove(ledger: Ledger, operation: Operation): Promise<readonly Operation[]> {
  const { operations } = await loadOperationsBackTo(
    ledger,
    operation.application,
    (candidate) => listOperationsSinceMoveAway([operation, candidate], operation).length > 0,
  );
  return listOperationsSinceMoveAway(operations, operation);
}
