import { assertNever } from '../../core/base/refusals.ts';
import { shortenKeepingCause } from '../../core/base/shorten.ts';
import type { NewEvent } from '../../core/events/events.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { formatRepeatCommand } from '../../core/plan/requests.ts';
import { formatNoReturnCause } from '../../core/wording/acts.ts';
import { formatRollbackPromise } from '../../core/wording/rollback.ts';
import { type ExecutionObservation, observeExecution, startExecution } from '../aws/executions.ts';
import { emitMetric } from '../base/metric.ts';
import type { RecentOperations, ReconcilerDependencies } from '../ledger/recent-operations.ts';

/**
 * How long a lock may exist without an execution. The request and execution normally follow within milliseconds, so
 * after this time the function that starts them has crashed.
 */
const EXECUTION_START_GRACE_S = 120;
/** The oldest request for which the reconciler still starts a missing execution. */
const MAX_REVIVE_AGE_S = 15 * 60;

export type LockDecision =
  | { readonly do: 'nothing' }
  /** The operation was requested, but has no execution. */
  | { readonly do: 'revive' }
  | { readonly do: 'end'; readonly why: string };

const NO_ACTION: LockDecision = { do: 'nothing' };

/**
 * Compares the lock with its execution every minute, and starts a missing execution or ends a dead operation. This is
 * needed because Step Functions' status-change events are best effort (User Guide, "Event delivery").
 */
export async function reconcileLock(history: RecentOperations, deps: ReconcilerDependencies): Promise<void> {
  const [holder] = history.operations;
  if (holder === undefined || holder.ended !== undefined) return;
  const requestAge_s =
    (deps.now_ms - Date.parse(holder.request.requestedAt ?? history.lockedAt ?? holder.request.draftedAt)) / 1000;
  if (requestAge_s <= EXECUTION_START_GRACE_S) return;
  const execution =
    holder.request.requestedAt === undefined ? undefined : await observeExecution(deps.environment, holder.id);
  const decision = decideLockAction(holder, execution, requestAge_s);
  switch (decision.do) {
    case 'nothing':
      return;
    case 'revive':
      await startExecution(deps.environment, holder.id);
      await recordEvent(deps, holder, {
        type: 'operation-revived',
        by: 'muster:reconciler',
        data: { why: 'no execution was behind it' },
      });
      return;
    case 'end':
      await endOperationAsFailed(deps, holder.id, decision.why);
      return;
    default:
      assertNever(decision);
  }
}

/** Decides how to repair a lock. `execution` is undefined if the operation was never requested. Pure. */
export function decideLockAction(
  lockHolder: Operation,
  execution: ExecutionObservation | undefined,
  requestAge_s: number,
): LockDecision {
  if (lockHolder.ended !== undefined || requestAge_s <= EXECUTION_START_GRACE_S) return NO_ACTION;
  if (lockHolder.request.requestedAt === undefined) {
    return { do: 'end', why: 'it was never requested: the command died before it could start anything' };
  }
  switch (execution?.status) {
    case undefined:
    case 'RUNNING':
      return NO_ACTION;
    case 'MISSING':
      return requestAge_s <= MAX_REVIVE_AGE_S
        ? { do: 'revive' }
        : { do: 'end', why: 'it never ran, and is too old to begin now' };
    default:
      return { do: 'end', why: formatDeadExecution(lockHolder, execution?.status ?? 'unknown', execution?.cause) };
  }
}

/** Returns what a dead execution means for people, with the next command. */
export function formatDeadExecution(operation: Operation, status: string, cause: string | undefined): string {
  const endText = `Muster stopped half way: the execution in AWS ended as ${status}${cause === undefined || cause === '' ? '' : ` (${shortenKeepingCause(cause, 200)})`}`;
  const consequence =
    operation.noReturn === undefined
      ? formatRollbackPromise(operation, 'failed')
      : `Nothing is rolled back, because it is past the point of no return (${formatNoReturnCause(operation.noReturn)})`;
  const command = formatRepeatCommand(operation.plan);
  return [endText, consequence, command && `To try again: \`${command}\``].filter(Boolean).join('. ');
}

/** Ends the operation as failed, which releases the lock and triggers an alarm. Idempotent. */
export async function endOperationAsFailed(deps: ReconcilerDependencies, id: string, why: string): Promise<void> {
  const { appended } = await deps.ledger.append(deps.ledger.op(id), (records) =>
    records.length === 0 || records.some((record) => record.event.type === 'operation-ended')
      ? undefined
      : { type: 'operation-ended', by: 'muster:reconciler', data: { outcome: 'failed', why } },
  );
  if (appended !== undefined) emitMetric('ExecutionDied', 1, { operation: id, why });
}

const recordEvent = async (deps: ReconcilerDependencies, operation: Operation, event: NewEvent): Promise<void> => {
  await deps.ledger.append(deps.ledger.op(operation.id), () => event);
};
