import { takesNoWrites } from '../../core/data/database-state.ts';
import { getLastHomeVerdict } from '../../core/operation/folds/lost-region.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { getRegionPlacement } from '../../core/plan/placement/placement.ts';
import { isStandbyDetachedBy } from '../../core/steps/verify/detached-database.ts';
import type { ReconcilerDependencies } from '../ledger/recent-operations.ts';
import type { Guard } from '../steps/guard.ts';

/** Notes once that a lost home's stale database runs again. With nothing to fence, no other event shows home's return. */
export async function noteOldDatabaseAnswer(
  operation: Operation,
  { ledger }: ReconcilerDependencies,
  guard: Guard,
): Promise<void> {
  const { ended, facts, id, notes, plan } = operation;
  const wasHomeLost = facts.verdict === 'lost' || getLastHomeVerdict(operation) === 'lost';
  if (ended === undefined || !wasHomeLost || !isStandbyDetachedBy(operation)) return;
  if (notes.some(({ note }) => note.kind === 'old-database-answers')) return;
  const { cluster } = getRegionPlacement(await guard.observePlacement(), plan.from);
  if (!cluster?.known || takesNoWrites(cluster.value)) return;
  await ledger.append(ledger.op(id), () => ({
    type: 'step-noted',
    by: 'muster:reconciler',
    data: { step: 'fence', note: { kind: 'old-database-answers' } },
  }));
}
