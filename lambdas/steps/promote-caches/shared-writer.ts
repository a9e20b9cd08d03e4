import { isAwaitingWave } from '../../../core/engine/groups.ts';
import { findDecidingOperation } from '../../../core/engine/intent.ts';
import { listNeighbours } from '../../../core/plan/neighbours.ts';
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
  const neighbours = listNeighbours(config, operation.application).filter(
    ({ kind, name }) => kind === 'Global Datastore' && name === globalDatastore,
  );
  for (const { application } of neighbours) {
    const { recent } = await loadOperationsBackTo(ledger, application);
    const [newest] = recent;
    // One that is on its way takes the cache along. One that waits for its wave still serves where it is.
    const hasRunningOperation = newest !== undefined && newest.ended === undefined && !isAwaitingWave(newest);
    const decidingOperation = hasRunningOperation ? newest : findDecidingOperation(recent);
    const region =
      decidingOperation === undefined || !isMove(decidingOperation.plan)
        ? config.applications[application]?.home
        : decidingOperation.plan.to;
    if (region === operation.plan.from) return application;
  }
  return undefined;
}
