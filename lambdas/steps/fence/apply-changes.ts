import { isSameAct } from '../../../core/aws/acts.ts';
import { toEvents } from '../../../core/events/events.ts';
import type { FenceChange, FenceScope } from '../../../core/operation/fence/decide.ts';
import { foldOperation, type Operation } from '../../../core/operation/operation.ts';
import { listFenceActsInForce } from '../../../core/operation/undo.ts';
import { tryCall } from '../../base/errors.ts';
import type { Dependencies } from '../../ledger/dependencies.ts';
import { applyFenceAction, type FenceContext } from './fence-home.ts';

/** Time limit for each check and each change in the fenced region. */
export const FENCE_CALL_TIMEOUT_MS = 3_000;

export type LateFenceChange = FenceChange & { readonly runsTwice?: true };

/** Records changes that follow the step `fence`, with the old state. A retry needs no second entry. */
export async function recordFenceChanges(
  changes: readonly LateFenceChange[],
  operation: Operation,
  by: 'muster:reconciler' | 'step:fence',
  { ledger }: Dependencies,
): Promise<void> {
  for (const { action: _, managedBy: _tool, mayKeepMinimum: _doubt, ...data } of changes) {
    const isRecorded = (state: Operation | undefined): boolean =>
      state !== undefined && listFenceActsInForce(state).some(({ act }) => isSameAct(act, data.act));
    if (isRecorded(operation)) continue;

    // The reconciler and the poll may find the same part at the same time.
    await ledger.append(ledger.op(operation.id), (records) =>
      isRecorded(foldOperation(operation.id, toEvents(records), [], []))
        ? undefined
        : { type: 'fence-acting', by, data },
    );
  }
}

/** Makes the changes in parallel, and returns those that failed. */
export async function tryFenceChanges(
  changes: readonly FenceChange[],
  scope: FenceScope,
  context: FenceContext,
): Promise<readonly FenceChange[]> {
  const results = await Promise.all(
    changes.map(({ action }) => tryCall(applyFenceAction(action, scope, context, FENCE_CALL_TIMEOUT_MS))),
  );
  return changes.filter((_, index) => !results[index]?.ok);
}
