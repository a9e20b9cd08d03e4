import type { FailedAdjustment } from '../../core/aws/changes.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import {
  findInstance,
  findPlannedInstance,
  formatClusterFailoverCommand,
  INSTANCE_OVERDUE_AFTER_S,
  isInstanceStarting,
} from '../../core/data/added-instance.ts';
import { isInstanceServing } from '../../core/data/database-state.ts';
import type { Note } from '../../core/events/notes.ts';
import { isAdjustmentDue } from '../../core/operation/adjustment-due.ts';
import { findIntentHolder } from '../../core/operation/intent.ts';
import { secondsSince } from '../../core/operation/waiting.ts';
import { getApprovedAppOr } from '../../core/plan/terms.ts';
import { getClientOptions } from '../base/client-options.ts';
import { STANDARD_RETRY } from '../base/clients.ts';
import { toFailureCause, tryCall } from '../base/errors.ts';
import { isRetryableRefusal } from '../base/retryable.ts';
import { getAddedInstanceClient } from '../data/kinds.ts';
import type { ApplicationHistory, ReconcilerDependencies } from '../ledger/recent-operations.ts';
import type { Guard } from '../steps/guard.ts';
import { INSTANCE_DELETION_DEFERRED } from '../steps/rollback.ts';
import { recordNoteOnce } from './rollback-log.ts';

const NAME_TAKEN_CAUSE = { code: 'DBInstanceAlreadyExists', says: 'an instance of another cluster has this name' };

const getInstanceClient = (app: ApplicationConfig) =>
  getAddedInstanceClient(app, getClientOptions(app, STANDARD_RETRY));

/** Adds the larger instance to a small standby after `verify`. People fail over to it, because that interrupts writes. */
export async function addInstanceAfterMove(
  history: ApplicationHistory,
  { ledger, now_ms }: ReconcilerDependencies,
  guard: Guard,
): Promise<void> {
  const operation = findIntentHolder(history.operations);
  const planned = operation && findPlannedInstance(operation.plan, 'after-move');
  const verifiedAt = operation?.steps.get('verify')?.endedAt;
  if (operation === undefined || planned === undefined || verifiedAt === undefined) return;

  const hasNote = (kind: Note['kind']): boolean => operation.notes.some(({ note }) => note.kind === kind);
  if (
    hasNote('instance-ready') ||
    hasNote('instance-lost') ||
    !isAdjustmentDue(Date.parse(verifiedAt), undefined, now_ms)
  )
    return;

  const client = getInstanceClient(getApprovedAppOr(history.app, operation));
  const clusterResult = client && (await tryCall(client.observeCluster()));
  if (client === null || clusterResult?.ok !== true) return;

  const { id } = planned;
  const region = operation.plan.to;
  const recordNote = (note: Note): Promise<void> => recordNoteOnce(ledger, operation.id, 'promote-database', note);

  const instance = findInstance(clusterResult.value, id);
  if (instance !== undefined && isInstanceServing(instance)) {
    const commands = instance.isWriter === true ? [] : [formatClusterFailoverCommand(region, planned)];
    return recordNote({ kind: 'instance-ready', instance: id, commands });
  }
  if (instance !== undefined) {
    // A requested instance that is not starting has failed or is being deleted. Muster does not recreate it.
    const isLost = !isInstanceStarting(instance.status) && hasNote('instance-requested');
    return isLost ? recordNote({ kind: 'instance-lost', instance: id, status: instance.status }) : undefined;
  }

  if ((await guard.check({ kind: 'keep-capacity', region })) !== undefined) return;
  await recordNote({ kind: 'instance-requested', instance: id, class: planned.class });
  const createResult = await tryCall(client.tryCreate(planned, clusterResult.value, operation.id));
  if (createResult.ok && createResult.value) return;

  const isPermanentRefusal =
    !createResult.ok && createResult.failure.kind === 'refused' && !isRetryableRefusal(createResult.failure);
  const isOverdue = secondsSince(verifiedAt, now_ms) >= INSTANCE_OVERDUE_AFTER_S;
  const cause = createResult.ok ? NAME_TAKEN_CAUSE : toFailureCause(createResult.failure);
  if (isPermanentRefusal || (isOverdue && !hasNote('instance-refused')))
    await recordNote({ kind: 'instance-refused', instance: id, ...cause });
}

/** Deletes the instance added for a request that moved nothing. It holds no data. Returns why it remains, or undefined. */
export async function deleteAddedInstance(
  app: ApplicationConfig,
  id: string,
): Promise<FailedAdjustment['why'] | undefined> {
  const client = getInstanceClient(app);
  const instance = client === null ? undefined : findInstance(await client.observeCluster(), id);
  if (instance === undefined || instance.status === 'deleting') return undefined;
  if (instance.createdBy === undefined) return { code: 'failing', says: 'Muster did not create it' };
  // Defer the deletion, because RDS may refuse to delete an instance that is still being created.
  if (instance.status === 'creating') return INSTANCE_DELETION_DEFERRED;
  await client?.delete(id);
  return undefined;
}
