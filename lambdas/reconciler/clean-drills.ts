import { KIND_TRAITS } from '../../core/base/kinds.ts';
import { isSuccessfulMove, mayHaveMovedApplication } from '../../core/operation/intent.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { getApprovedAppOr } from '../../core/plan/terms.ts';
import type { ApplicationHistory, ReconcilerDependencies } from '../ledger/recent-operations.ts';
import { rollBackDrill } from '../steps/clean-drill.ts';
import type { Guard } from '../steps/guard.ts';
import { recordRollback } from './rollback-log.ts';

/**
 * Removes a drill's leftovers, retrying every minute. These may be a test DNS record that points to the standby, or
 * capacity that costs money.
 */
export async function cleanUpDrills(
  history: ApplicationHistory,
  deps: ReconcilerDependencies,
  guard: Guard,
): Promise<void> {
  for (const [index, drill] of history.operations.entries()) {
    if (KIND_TRAITS[drill.plan.kind].changeOutcome !== 'rolled-back') continue;
    if (drill.ended === undefined || drill.rollback?.left.length === 0) continue;
    // Give the drill's own clean-up step a minute to finish first.
    if (deps.now_ms - Date.parse(drill.ended.at) < 60_000) continue;
    const newerOperations = history.operations.slice(0, index);
    // If a newer operation may have moved users to the standby, leave the services' capacity alone.
    const app = newerOperations.some((operation) => isSuccessfulMove(operation) || mayHaveMovedApplication(operation))
      ? { ...getApprovedAppOr(history.app, drill), services: [] }
      : getApprovedAppOr(history.app, drill);
    const data = await rollBackDrill(drill, app, findBlockingOperationId(newerOperations), guard, deps.now_ms);
    if (data !== undefined) await recordRollback(deps.ledger, drill.id, data);
  }
}

/**
 * Returns a newer operation that still runs, or that has not restored its own capacity yet. The oldest state must be
 * restored last.
 */
const findBlockingOperationId = (newerOperations: readonly Operation[]): string | undefined =>
  newerOperations.find(({ ended, rollback }) => ended === undefined || (rollback?.left.length ?? 0) > 0)?.id;
