import { formatNamesById } from '../../../core/base/people.ts';
import type { EventData } from '../../../core/events/events.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { planRollback } from '../../../core/operation/undo.ts';
import { findWithheldRollback } from '../../../core/operation/withheld.ts';
import { getApprovedApp } from '../../../core/plan/terms.ts';
import type { StepInput, StepResult } from '../../../core/runner/protocol.ts';
import { findEarlyTrafficHint } from '../../../core/steps/report/early-traffic-hint.ts';
import { readNewestOperationId } from '../../ledger/recent-operations.ts';
import { countStandbyJobs } from '../../plan/observe-queues.ts';
import type { StepDependencies } from '../../runner/dependencies.ts';
import { tryPassNoReturn } from '../../runner/no-return.ts';
import { DONE_RESULT, endOperation, requireOperation } from '../../runner/step-events.ts';
import { rollBackDrill } from '../clean-drill.ts';
import { createGuard } from '../guard.ts';

/**
 * The last step of every drill, whether it completed, was aborted, or was ended by another request. If a resource
 * cannot be removed now, the reconciler removes it later. The Slack thread and `/dr status` report it until then.
 * `getOutcome` returns the result of the drill's checks.
 */
export async function cleanUp(
  input: StepInput,
  deps: StepDependencies,
  getOutcome: (drill: Operation) => EventData['operation-ended'],
): Promise<StepResult> {
  const { ledger } = deps;
  const drill = await requireOperation(deps, input.operation);
  // Do not roll back twice, which could undo people's later changes. The reconciler removes any leftovers.
  if (drill.ended !== undefined && drill.rollback !== undefined) return DONE_RESULT;

  // Stop accepting aborts. An abort that was accepted earlier becomes the drill's outcome.
  if (drill.ended === undefined) await tryPassNoReturn(deps, drill, 'clean-up', { kind: 'end-operation' }, 'ended');

  const app = getApprovedApp(drill);
  const newestOperationId = (await readNewestOperationId(ledger, drill.application)) ?? drill.id;
  const blockingOperationId = newestOperationId === drill.id ? undefined : newestOperationId;
  const guard = app && createGuard(deps, { name: drill.application, app, operations: [drill] }, drill.id);
  const adjustments =
    app &&
    guard &&
    (findWithheldRollback(drill, deps.config, planRollback(drill, app)) ??
      (await rollBackDrill(drill, app, blockingOperationId, guard, deps.getNow_ms())));

  // Record the rollback only once. After a crash before the end is recorded, this step runs again.
  if (adjustments !== undefined) {
    await ledger.append(ledger.op(drill.id), (records) =>
      records.some(({ event }) => event.type === 'operation-undone')
        ? undefined
        : { type: 'operation-undone', by: 'step:clean-up', data: adjustments },
    );
  }

  const leftJobs = app === undefined ? [] : await countStandbyJobs(app);

  const reloadedDrill = await requireOperation(deps, drill.id);
  const { abort } = reloadedDrill;
  const speedHint = findEarlyTrafficHint(reloadedDrill);
  const endData =
    abort === undefined
      ? { ...getOutcome(reloadedDrill), ...(speedHint === undefined ? {} : { hint: speedHint }) }
      : {
          outcome: 'aborted' as const,
          why: `aborted by ${formatNamesById(deps.config, [abort.identity])}: ${abort.reason ?? 'no reason given'}`,
        };
  await endOperation({ ledger }, drill.id, 'clean-up', { ...endData, ...(leftJobs.length > 0 && { leftJobs }) });
  return DONE_RESULT;
}
