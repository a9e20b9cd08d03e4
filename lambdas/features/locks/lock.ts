import { refuse } from '../../../core/base/refusals.ts';
import { type LedgerRecord, toEvents } from '../../../core/engine/ledger.ts';
import type { Operation } from '../../../core/engine/operation.ts';
import { listActiveLocks } from '../../../core/engine/person-locks.ts';
import { formatLockedReply, renderLockedMessage, toLocksData } from '../../../core/features/locks/locks-message.ts';
import { loadOperations } from '../../engine/ledger.ts';
import { type CommandHandler, requirePerson } from '../../slack/commands/handler.ts';
import { postToChannel, respondWithData, showRefusal } from '../../slack/commands/respond.ts';
import type { RequestContext } from '../../slack/context.ts';

/** `/dr lock`: records the lock, and announces it in the channel. Earlier requests go on. */
export const handleLock: CommandHandler<'lock'> = async (context, { application, reason }, request) => {
  const { id: by } = requirePerson(request);
  if (reason === '') return showRefusal(context, request, refuse('reason-missing'));
  const triggerId = request.payload.triggerId;
  const { records, appended } = await context.ledger.append(context.ledger.lock(application), (lockRecords) =>
    lockRecords.some(({ event }) => event.type === 'lock-set' && event.data.command === triggerId)
      ? undefined
      : { type: 'lock-set', by, data: { reason, command: triggerId } },
  );
  // The command was delivered twice, and the first delivery was answered.
  if (appended === undefined) return;
  const operationsUnderWay = await loadOperationsUnderWay(context, records);
  for (const { id } of operationsUnderWay) {
    await context.ledger.append(context.ledger.op(id), (operationRecords) =>
      operationRecords.some(({ event }) => event.type === 'operation-ended')
        ? undefined
        : { type: 'application-locked', by, data: { reason } },
    );
  }
  const message = renderLockedMessage(context.config, application, { by, reason });
  await respondWithData(context, request, {
    data: {
      ...toLocksData(application, listActiveLocks(toEvents(records))),
      underWay: operationsUnderWay.map(({ id }) => id),
    },
    text: `${await postToChannel(context, message)}${formatLockedReply(application, operationsUnderWay)}`,
  });
};

/** The newest requests are enough. Only one operation runs at a time, and the others may have ended without a move. */
const MAX_RECENT_LOCK_CHECKS = 5;
/** A function needs milliseconds from passing the locks to the request. */
const REQUEST_GRACE_MS = 60_000;

/** Returns the operations that passed the locks before this one was set, and that still run. */
async function loadOperationsUnderWay(
  { ledger }: RequestContext,
  records: readonly LedgerRecord[],
): Promise<readonly Operation[]> {
  const lockChecks = records.flatMap(({ event }) =>
    event.type === 'lock-passed' ? [{ id: event.data.operation, at_ms: Date.parse(event.at) }] : [],
  );
  const recentLockChecks = lockChecks.slice(-MAX_RECENT_LOCK_CHECKS);
  const operations = await loadOperations(
    ledger,
    recentLockChecks.map(({ id }) => id),
  );
  const lockedAt_ms = Date.parse(records.at(-1)?.event.at ?? '');
  return operations.filter((operation, index) => {
    if (operation === undefined || operation.ended !== undefined) return false;
    const age_ms = lockedAt_ms - (recentLockChecks[index]?.at_ms ?? 0);
    return operation.request.requestedAt !== undefined || age_ms < REQUEST_GRACE_MS;
  }) as readonly Operation[];
}
