import { PromoteReadReplicaCommand, RemoveTagsFromResourceCommand } from '@aws-sdk/client-rds';
import type { DatabasePlan } from '../../../core/data/database-plan.ts';
import { findDatabaseToMarkStale } from '../../../core/data/database-plan.ts';
import { SUCCESSOR_TAG } from '../../../core/data/newest-data.ts';
import { type ReplicaApp, reverseReplicaApp } from '../../../core/data/rds-replica/config.ts';
import { FORCED_HOME_TAG, findSuccessorArn, isStillFollowing } from '../../../core/data/rds-replica/instance.ts';
import type { DatabaseShape } from '../../../core/data/shape.ts';
import { getRdsClient } from '../../aws/rds.ts';
import type { ClientOptions } from '../../base/clients.ts';
import { countAttempts, toCallFailure, tryCall } from '../../base/errors.ts';
import { isRetryableRefusal } from '../../base/retryable.ts';
import { markStale } from '../mark-stale.ts';
import { describeStandbyInstance } from './instance.ts';

/**
 * Promotes the replica in `app.standby`. A planned move also tags the old writer as stale. If the replica was already
 * promoted before this operation, this removes that instance's stale tag.
 */
export async function promoteReplica(
  app: ReplicaApp,
  plan: DatabasePlan,
  options: ClientOptions,
  readShape: (() => Promise<DatabaseShape | undefined>) | undefined,
): Promise<void> {
  const { method, targetArn, writerArn } = plan;
  const staleArn = findDatabaseToMarkStale(plan);
  if (staleArn !== undefined) {
    // Untag the target first. A refused call lets people abort, which must not happen once the other database is tagged
    // as stale and can be deleted.
    await removeTags(app.standby, targetArn, options);
    await markStale(staleArn, targetArn, options);
    // Remove the `force-home.sh` tag last, because it identifies the writer until now. Ignore a refusal: a
    // leftover tag only makes the next promote question which database is the writer.
    return removeTags(app.standby, targetArn, options, [FORCED_HOME_TAG]).catch((error: unknown) => {
      if (toCallFailure(error).kind !== 'refused') throw error;
    });
  }
  if (method === 'adopt') return removeTags(app.standby, targetArn, options);

  const isPlanned = method === 'switchover' && writerArn !== null;
  const [replica, writer, shape] = await Promise.all([
    describeStandbyInstance(app, options),
    isPlanned ? describeStandbyInstance(reverseReplicaApp(app), options) : undefined,
    isPlanned ? undefined : readShape?.().catch(() => undefined),
  ]);

  const tagOldWriterAsStale = async (): Promise<void> => {
    if (isPlanned) await markStale(writerArn, targetArn, options);
  };
  // Tag the old writer before the promotion, whose response may get lost. If the replica is not available, AWS will
  // probably refuse, so tag only after a success.
  const isReplicaAvailable = replica.DBInstanceStatus === 'available';
  if (isReplicaAvailable) await tagOldWriterAsStale();

  // Keep backups on. RDS cannot create a replica of an instance without backups, and the failback needs a replica.
  const retention_days = (writer ?? shape?.cluster)?.BackupRetentionPeriod ?? replica.BackupRetentionPeriod ?? 0;
  const command = new PromoteReadReplicaCommand({
    DBInstanceIdentifier: app.database.standby,
    BackupRetentionPeriod: Math.max(1, Number(retention_days)),
  });
  await getRdsClient(app.standby, options)
    .send(command)
    .catch(async (error: Error) => {
      const isOldWriterTagged =
        writer !== undefined && (isReplicaAvailable || findSuccessorArn(reverseReplicaApp(app), writer) !== undefined);
      if (isOldWriterTagged) await tryCall(untagIfRefused(app, writer.DBInstanceArn, error, options));
      // Add the replica's status, which AWS's error message omits.
      if (!isReplicaAvailable) error.message = `The replica is ${replica.DBInstanceStatus}. ${error.message}`;
      throw error;
    });

  if (!isReplicaAvailable) await tryCall(tagOldWriterAsStale());
}

/**
 * Removes the old writer's stale tag if AWS refused the promotion. People can then abort, and the tag would make the
 * serving writer look stale once its replica is gone. Keeps the tag if another attempt may have been accepted, because
 * an untagged stale instance looks like the writer.
 */
async function untagIfRefused(
  app: ReplicaApp,
  ResourceName: string | undefined,
  error: Error,
  options: ClientOptions,
): Promise<void> {
  const failure = toCallFailure(error);
  if (failure.kind !== 'refused' || countAttempts(error) > 1) return;
  const replica = await describeStandbyInstance(app, options);
  // RDS may still describe a replica as available when it has begun to promote it.
  if (!isStillFollowing(replica) || (isRetryableRefusal(failure) && replica.DBInstanceStatus === 'available')) return;
  await removeTags(app.home, ResourceName, options);
}

async function removeTags(
  region: string,
  ResourceName: string | undefined,
  options: ClientOptions,
  TagKeys = [SUCCESSOR_TAG],
): Promise<void> {
  await getRdsClient(region, options).send(new RemoveTagsFromResourceCommand({ ResourceName, TagKeys }));
}
