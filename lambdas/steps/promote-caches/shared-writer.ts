import { KIND_TRAITS } from '../../../core/base/kinds.ts';
import { isAwaitingWave } from '../../../core/operation/groups/groups.ts';
import { findIntentHolder } from '../../../core/operation/intent.ts';
import { findApprovedRound, type Operation } from '../../../core/operation/operation.ts';
import { listResourceNeighbours } from '../../../core/plan/neighbours.ts';
import { isMove } from '../../../core/plan/plan.ts';
import { loadOperationsBackTo } from '../../ledger/recent-operations.ts';
import type { StepContext } from '../../runner/step.ts';

/**
 * Returns another application that still writes to this Global Datastore in the old region. Undefined if there is none,
 * or if that region is lost.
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
    // An application with an approved move in progress counts as moved, because it needs the cache in its target
    // region.
    const decidingOperation =
      newestOperation !== undefined && isApprovedMoveRunning(newestOperation)
        ? newestOperation
        : findIntentHolder(operations);
    const region = decidingOperation?.plan.to ?? config.applications[application]?.home;
    if (region === operation.plan.from) return application;
  }
  return undefined;
}

/** False while a move waits for approval or for its wave, because the application may yet stay where it is. */
function isApprovedMoveRunning(operation: Operation): boolean {
  const { abort, ended, plan, steps } = operation;
  const isApproved = KIND_TRAITS[plan.kind].needsSecondRound
    ? steps.get('preflight')?.status === 'done'
    : findApprovedRound(operation) !== undefined;
  return isMove(plan) && isApproved && ended === undefined && abort === undefined && !isAwaitingWave(operation);
}
