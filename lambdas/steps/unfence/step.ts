import { toEvents } from '../../../core/events/events.ts';
import { findFenceHolder, isFenceLifted } from '../../../core/operation/intent.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import type { StepInput, StepResult } from '../../../core/runner/protocol.ts';
import { unfence as definition } from '../../../core/steps/unfence/definition.ts';
import { loadOperationsBackTo } from '../../ledger/recent-operations.ts';
import type { PollDependencies } from '../../runner/dependencies.ts';
import { tryPassNoReturn } from '../../runner/no-return.ts';
import { pollStep } from '../../runner/poll.ts';
import type { Step } from '../../runner/step.ts';
import { endOperation, requireOperation, STOP_RESULT } from '../../runner/step-events.ts';
import { observeAndReplan } from '../promote-database/replan.ts';

/**
 * Lifts the fence that keeps a region stopped. Finds the operation that owns the fence in the ledger, as the reconciler
 * does. Does nothing if there is none.
 */
const endFence: Step<Operation | undefined, Operation> = {
  definition,
  getTimeLimit_s: () => 5 * 60,
  atLimit: 'pause',
  observe: async ({ ledger, operation }) =>
    findFenceHolder((await loadOperationsBackTo(ledger, operation.application)).operations),
  decide: (fenceHolder, { operation, state }) => {
    const region = operation.plan.to;
    // Never lift another region's fence, because the approval covers only this region.
    if (fenceHolder?.plan.from !== region) {
      const outcome = (state?.acts.length ?? 0) > 0 ? 'done' : 'adopted';
      return { do: 'done', outcome, detail: `Muster no longer fences ${region}` };
    }
    const act = { kind: 'end-fence', region, operation: fenceHolder.id } as const;
    return { do: 'change', changes: [{ action: fenceHolder, act, noReturn: true }] };
  },
  perform: async (fenceHolder, { ledger, operation }) => {
    const why = `${operation.request.reason} (${operation.id})`;
    await ledger.append(ledger.op(fenceHolder.id), (records) =>
      isFenceLifted(toEvents(records), fenceHolder)
        ? undefined
        : { type: 'fence-lifted', by: operation.request.requester, data: { cause: 'said-so', why, restores: true } },
    );
  },
  replan: observeAndReplan,
};

/** The last step of `/dr unfence`. Lifts the fence, and ends the operation. */
export async function unfence(input: StepInput, deps: PollDependencies): Promise<StepResult> {
  const result = await pollStep(endFence, input, deps);
  if (result.status !== 'done') return result;
  const operation = await requireOperation(deps, input.operation);
  if (!(await tryPassNoReturn(deps, operation, 'unfence', { kind: 'end-operation' }, 'ended'))) return STOP_RESULT;
  const why = operation.steps.get('unfence')?.detail ?? '';
  await endOperation(deps, operation.id, 'unfence', { outcome: 'succeeded', why });
  return result;
}
