import type { FailedAdjustment } from '../../core/aws/changes.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import {
  findInstance,
  findPlannedInstance,
  formatFailoverCommand,
  INSTANCE_OVERDUE_S,
  isInstanceStarting,
} from '../../core/data/added-instance.ts';
import { isInstanceServing } from '../../core/data/database-state.ts';
import { findIntentHolder } from '../../core/engine/intent.ts';
import type { Note } from '../../core/engine/notes.ts';
import { getApprovedAppOr } from '../../core/engine/terms.ts';
import { secondsSince } from '../../core/engine/waiting.ts';
import { isWorkDue } from '../../core/engine/work-due.ts';
import { getClientOptions } from '../base/client-options.ts';
import { STANDARD_RETRY } from '../base/clients.ts';
import { toFailureCause, tryCall } from '../base/errors.ts';
import { isRetryable } from '../base/retryable.ts';
import { getAddedInstanceClient } from '../data/kinds.ts';
import type { ApplicationHistory, ReconcilerDependencies } from '../engine/recent-operations.ts';
import type { Guard } from '../steps/guard.ts';
import { INSTANCE_DEFERRED } from '../steps/rollback.ts';
import { recordNoteOnce } from './rollback-log.ts';

const NAME_TAKEN = { code: 'DBInstanceAlreadyExists', says: 'an instance of another cluster has this name' };

const getClient = (app: ApplicationConfig) => getAddedInstanceClient(app, getClientOptions(app, STANDARD_RETRY));

/** Gives a small standby its larger instance once users are served. People make it the writer, which interrupts writes. */
export async function addInstanceAfterMove(
  history: ApplicationHistory,
  { ledger, now_ms }: ReconcilerDependencies,
  guard: Guard,
): Promise<void> {
  const operation = findIntentHolder(history.recent);
  const instance = operation && findPlannedInstance(operation.plan, 'after-move');
  const verifiedAt = operation?.steps.get('verify')?.endedAt;
  if (operation === undefined || instance === undefined || verifiedAt === undefined) return;
  const hasNote = (kind: Note['kind']): boolean => operation.notes.some(({ note }) => note.kind === kind);
  if (hasNote('instance-ready') || hasNote('instance-lost') || !isWorkDue(Date.parse(verifiedAt), undefined, now_ms))
    return;
  const client = getClient(getApprovedAppOr(history.app, operation));
  const cluster = client && (await tryCall(client.observeCluster()));
  if (client === null || cluster?.ok !== true) return;
  const { id } = instance;
  const region = operation.plan.to;
  const record = (note: Note): Promise<void> => recordNoteOnce(ledger, operation.id, 'promote-database', note);
  const found = findInstance(cluster.value, id);
  if (found !== undefined && isInstanceServing(found)) {
    const commands = found.isWriter === true ? [] : [formatFailoverCommand(region, instance)];
    return record({ kind: 'instance-ready', instance: id, commands });
  }
  if (found !== undefined) {
    // It failed, or people delete it. Muster does not create it again.
    const isLost = !isInstanceStarting(found.status) && hasNote('instance-requested');
    return isLost ? record({ kind: 'instance-lost', instance: id, status: found.status }) : undefined;
  }
  if ((await guard.check({ kind: 'keep-capacity', region })) !== undefined) return;
  await record({ kind: 'instance-requested', instance: id, class: instance.class });
  const result = await tryCall(client.create(instance, cluster.value, operation.id));
  if (result.ok && result.value) return;
  const isFinal = !result.ok && result.failure.kind === 'refused' && !isRetryable(result.failure);
  const isOverdue = secondsSince(verifiedAt, now_ms) >= INSTANCE_OVERDUE_S;
  const cause = result.ok ? NAME_TAKEN : toFailureCause(result.failure);
  if (isFinal || (isOverdue && !hasNote('instance-refused')))
    await record({ kind: 'instance-refused', instance: id, ...cause });
}

/** Deletes the instance of a request that moved nothing. It holds no data. Returns why it is still there, if it is. */
export async function deleteAddedInstance(
  app: ApplicationConfig,
  id: string,
): Promise<FailedAdjustment['why'] | undefined> {
  const client = getClient(app);
  const found = client === null ? undefined : findInstance(await client.observeCluster(), id);
  if (found === undefined || found.status === 'deleting') return undefined;
  if (found.createdBy === undefined) return { code: 'failing', says: 'Muster did not create it' };
  // RDS may refuse to delete it until then.
  if (found.status === 'creating') return INSTANCE_DEFERRED;
  await client?.delete(id);
  return undefined;
}
