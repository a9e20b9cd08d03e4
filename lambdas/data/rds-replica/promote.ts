import {
  AddTagsToResourceCommand,
  PromoteReadReplicaCommand,
  RemoveTagsFromResourceCommand,
} from '@aws-sdk/client-rds';
import type { DatabasePlan } from '../../../core/data/database-plan.ts';
import { type ReplicaApp, reverse } from '../../../core/data/rds-replica/config.ts';
import { findSuccessorArn, isStillFollowing, SUCCESSOR_TAG } from '../../../core/data/rds-replica/instance.ts';
import type { DatabaseShape } from '../../../core/data/shape.ts';
import { getRdsClient } from '../../aws/rds.ts';
import type { ClientOptions } from '../../base/clients.ts';
import { countAttempts, toCallFailure, tryCall } from '../../base/errors.ts';
import { isRetryable } from '../../base/retryable.ts';
import { describeInstance } from './instance.ts';

/** Promotes the instance on `app`'s standby side. A planned move also tags the old writer as stale. */
export async function promoteReplica(
  app: ReplicaApp,
  { method, targetArn, writerArn }: DatabasePlan,
  options: ClientOptions,
  readShape: (() => Promise<DatabaseShape | undefined>) | undefined,
): Promise<void> {
  const isPlanned = method === 'switchover' && writerArn !== null;
  const [replica, writer, shape] = await Promise.all([
    describeInstance(app, options),
    isPlanned ? describeInstance(reverse(app), options) : undefined,
    isPlanned ? undefined : readShape?.().catch(() => undefined),
  ]);
  const markStale = async (): Promise<void> => {
    if (!isPlanned) return;
    const Tags = [{ Key: SUCCESSOR_TAG, Value: targetArn }];
    await getRdsClient(app.home, options).send(new AddTagsToResourceCommand({ ResourceName: writerArn, Tags }));
  };
  // The tag comes first, because the call's answer may get lost. A call that AWS is going to refuse leaves none.
  const isAvailable = replica.DBInstanceStatus === 'available';
  if (isAvailable) await markStale();
  // A source without backups can have no replica, and the failback needs one.
  const retention_days = (writer ?? shape?.cluster)?.BackupRetentionPeriod ?? replica.BackupRetentionPeriod ?? 0;
  const command = new PromoteReadReplicaCommand({
    DBInstanceIdentifier: app.database.standby,
    BackupRetentionPeriod: Math.max(1, Number(retention_days)),
  });
  await getRdsClient(app.standby, options)
    .send(command)
    .catch(async (error: Error) => {
      const isTagged = writer !== undefined && (isAvailable || findSuccessorArn(reverse(app), writer) !== undefined);
      if (isTagged) await tryCall(untagIfRefused(app, writer.DBInstanceArn, error, options));
      // AWS's refusal does not name the status.
      if (!isAvailable) error.message = `The replica is ${replica.DBInstanceStatus}. ${error.message}`;
      throw error;
    });
  if (!isAvailable) await tryCall(markStale());
}

/**
 * After a refusal people can abort, and the old writer serves again. With the tag, it would look stale as soon as its
 * replica is gone. The tag stays if another call may have been accepted: a stale instance without it looks like the writer.
 */
async function untagIfRefused(
  app: ReplicaApp,
  ResourceName: string | undefined,
  error: Error,
  options: ClientOptions,
): Promise<void> {
  const failure = toCallFailure(error);
  if (failure.kind !== 'refused' || countAttempts(error) > 1) return;
  const replica = await describeInstance(app, options);
  // RDS may still describe a replica as available when it has begun to promote it.
  if (!isStillFollowing(replica) || (isRetryable(failure) && replica.DBInstanceStatus === 'available')) return;
  await getRdsClient(app.home, options).send(
    new RemoveTagsFromResourceCommand({ ResourceName, TagKeys: [SUCCESSOR_TAG] }),
  );
}
