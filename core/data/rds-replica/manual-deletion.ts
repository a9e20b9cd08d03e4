import type { DatabaseObserved } from '../../aws/topology.ts';
import type { ManualDeletion } from '../database-rules.ts';
import type { ReplicaApp } from './config.ts';
import { findInstanceBlocker, listOtherReplicas } from './rebuild-blocker.ts';

export function planReplicaDeletion(
  app: ReplicaApp,
  active: DatabaseObserved,
  staleHome: DatabaseObserved | undefined,
): ManualDeletion | undefined {
  const stale = staleHome?.replica?.instance;
  if (stale === undefined) return undefined;
  const { DbiResourceId: id = 'unknown' } = stale;
  const instanceArgs = `--region ${app.home} --db-instance-identifier ${app.database.home}`;
  const deletion = [
    // Check the resource id first, because a person may rerun the command after a new instance has taken the name.
    `aws rds describe-db-instances ${instanceArgs} | grep ${id}`,
    ...(stale.DeletionProtection ? [`aws rds modify-db-instance ${instanceArgs} --no-deletion-protection`] : []),
    `aws rds delete-db-instance ${instanceArgs} --final-db-snapshot-identifier stale-${id.toLowerCase()} --no-delete-automated-backups`,
  ];
  return {
    subject: `stale database ${app.database.home} in ${app.home}`,
    blocker:
      findInstanceBlocker(app, active.replica?.instance ?? {}, {
        otherReplicas: listOtherReplicas(app, stale),
        hasManagedPassword: stale.MasterUserSecret !== undefined,
      }) ?? findSnapshotBlocker(app, stale.DBInstanceStatus),
    commands: [
      ...(stale.DBInstanceStatus === 'deleting' ? [] : [deletion.join(' && ')]),
      `aws rds wait db-instance-deleted ${instanceArgs}`,
    ],
  };
}

const findSnapshotBlocker = ({ database, home }: ReplicaApp, status = 'available'): string | undefined =>
  ['available', 'deleting'].includes(status)
    ? undefined
    : `${database.home} in ${home} is ${status}, and RDS takes a final snapshot only of an available instance. Start it, repair it, or wait`;
