import { isSameIgnoringWording } from '../../core/base/same.ts';
import type { FenceDecision } from '../../core/operation/fence/decide.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { getLatestFenceVerdict } from '../../core/steps/fence/verdict.ts';
import type { ReconcilerDependencies } from '../ledger/recent-operations.ts';

type FenceReading = Omit<FenceDecision, 'changes'>;

/** Records the fence's state only when it changes, so that an unreachable or fenced home is not reported every minute. */
export async function recordFenceState(
  operation: Operation,
  reading: FenceReading,
  { ledger }: ReconcilerDependencies,
  hasFailedStop = false,
  unstopped: readonly string[] = [],
): Promise<void> {
  const hadFailedStop = operation.home.fence?.hasFailedStop === true;
  const isSameFailure = hasFailedStop === hadFailedStop && isUnstoppedRecorded(operation, unstopped);
  if (isSameFailure && isFenceStateRecorded(operation, reading)) return;

  const { fence, detail, atWork, unread } = reading;
  const failure = hasFailedStop && {
    hasFailedStop,
    detail: `${detail}. A call to stop it failed, so Muster tries again`,
  };
  await ledger.append(ledger.op(operation.id), () => ({
    type: 'fence-observed',
    by: 'muster:reconciler',
    data: {
      fence,
      detail,
      atWork,
      ...(unread !== undefined && { unread }),
      ...failure,
      ...(unstopped.length > 0 && { unstopped }),
    },
  }));
}

export const isUnstoppedRecorded = ({ home }: Operation, unstopped: readonly string[]): boolean =>
  (home.fence?.unstopped ?? []).join() === unstopped.join();

function isFenceStateRecorded(operation: Operation, { fence, atWork, unread }: FenceReading): boolean {
  // Record the state even if a step recorded the same one, because the reported data loss needs the reconciler's check.
  const recorded = getLatestFenceVerdict(operation);
  if (recorded?.fence !== fence || !recorded.isFromReconciler) return false;

  // Do not record `draining` again while another tool keeps starting tasks, whose count differs at each check.
  if (fence === 'draining' && operation.notes.some(({ note }) => note.kind === 'set-back')) return true;
  if (unread !== undefined && recorded.unread === undefined) return false;

  return fence === 'fenced' || fence === 'unreachable' || isSameIgnoringWording(recorded.atWork ?? [], atWork);
}
