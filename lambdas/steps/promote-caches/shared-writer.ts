import { KIND_TRAITS } from '../../../core/base/kinds.ts';
import { isAwaitingWave } from '../../../core/engine/groups.ts';
import { findIntentHolder } from '../../../core/engine/intent.ts';
import { findApprovedRound, type Operation } from '../../../core/engine/operation.ts';
import { listResourceNeighbours } from '../../../core/plan/neighbours.ts';
import { isMove } from '../../../core/plan/plan.ts';
import { loadOperationsBackTo } from '../../engine/recent-operations.ts';
import type { StepContext } from '../../engine/runner/step.ts';

/**
 * Returns the application that still writes to this Global Datastore in the region being left, or undefined if none does. In a
 * region that is lost none can.
 */
export async function findOtherAppWritingToCache(
  globalDatastore: string,
  { config, ledger, operation }: Pick<StepContext, 'config' | 'ledger' | 'operation'>,
): Promise<string | undefined> {
  if (operation.facts.verdict === 'lost') return undefined;
  const neighbours = listResourceNeighbours(config, operation.application).filter(
    ({ kind, name }) => kind === 'Global Datastore' && name === globalDatastore,
  );
  for (const { application } of neighbours) {
    const { operations } = await loadOperationsBackTo(ledger, application);
    const [newestOperation] = operations;
    // One that is on its way takes the cache along.
    const decidingOperation =
      newestOperation !== undefined && isApprovedMoveRunning(newestOperation)
        ? newestOperation
        : findIntentHolder(operations);
    const region = decidingOperation?.plan.to ?? config.applications[application]?.home;
    if (region === operation.plan.from) return application;
  }
  return undefined;
}

/** A move that waits for an approval or for its wave still serves where it is, and may stay there. */
function isApprovedMoveRunning(operation: Operation): boolean {
  const { abort, ended, plan, steps } = operation;
  const isApproved = KIND_TRAITS[plan.kind].needsSecondRound
    ? steps.get('preflight')?.status === 'done'
    : findApprovedRound(operation) !== undefined;
  return isMove(plan) && isApproved && ended === undefined && abort === undefined && !isAwaitingWave(operation);
}
