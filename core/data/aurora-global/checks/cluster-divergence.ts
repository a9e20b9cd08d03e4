import type { ClusterObserved } from '../../../aws/topology.ts';
import { known, type Observed, unknown } from '../../../base/observed.ts';
import { getOtherSide, SIDES, type Side } from '../../../base/side.ts';
import { type CheckContext, type CheckOutcome, fail, ignoreAbsent, ReadError } from '../../../checks/check.ts';
import { reportDispute } from '../../dispute-finding.ts';
import { findNewestData, SUCCESSOR_TAG } from '../../newest-data.ts';
import { readAuroraCluster, readGlobalCluster } from './clusters.ts';

const isAbsent = (error: unknown): boolean => error instanceof ReadError && error.why === 'absent';

async function observeCluster({ app, read }: CheckContext, side: Side): Promise<Observed<ClusterObserved>> {
  try {
    const cluster = await readAuroraCluster(read, app, side);
    if (cluster === undefined) return unknown('there is no cluster');
    const successorArn = cluster.TagList?.find(({ Key }) => Key === SUCCESSOR_TAG)?.Value;
    return known({
      arn: cluster.DBClusterIdentifier,
      id: cluster.DbClusterResourceId,
      createdAt: cluster.ClusterCreateTime?.toISOString(),
      successorArn: successorArn?.includes(`:${app[getOtherSide(side)]}:`) ? successorArn : undefined,
      status: cluster.Status,
      engineVersion: cluster.EngineVersion,
      endpoint: '',
      instances: [],
    });
  } catch (error) {
    return isAbsent(error) ? unknown('it is gone', 'DBClusterNotFoundFault') : unknown('RDS does not tell');
  }
}

/** Returns a finding if the clusters no longer replicate, and the standby is stale or it is unclear which has newer data. */
export async function checkPartedClusters(context: CheckContext): Promise<CheckOutcome | undefined> {
  const { app, appName, lastWriter, read } = context;
  const { database } = app;
  if (database.kind !== 'aurora-global') return undefined;
  const haveParted = await readGlobalCluster(read, database.globalCluster, app.standby).then(
    ({ GlobalClusterMembers: members }) =>
      !SIDES.every((side) => members.some(({ DBClusterArn }) => DBClusterArn.includes(`:${app[side]}:`))),
    isAbsent,
  );
  if (!haveParted) return undefined;
  const [homeCluster, standbyCluster] = await Promise.all([
    observeCluster(context, 'home'),
    observeCluster(context, 'standby'),
  ]);
  const newest = findNewestData(app, { database: known({ members: [], homeCluster, standbyCluster }), lastWriter });
  if (newest.holder === 'disputed') return reportDispute(appName, { ...app, database }, newest.why);
  if (newest.proof !== 'tag') return undefined;
  return fail(
    'stale',
    `${database.standby} in ${app.standby} is tagged as stale, and does not follow ${database.home}`,
    `see /dr status ${appName} first, then docs/on-call/troubleshooting.md, section "A stale standby"`,
  );
}

/** Returns whether the standby's cluster is the global writer, or is detached and has a writer of its own. */
export async function isStandbyClusterWriter({ app: { database, standby }, read }: CheckContext): Promise<boolean> {
  if (database.kind !== 'aurora-global') return false;
  const cluster = await ignoreAbsent(readGlobalCluster(read, database.globalCluster, standby));
  const member = cluster?.GlobalClusterMembers.find(({ DBClusterArn }) => DBClusterArn.includes(`:${standby}:`));
  return member === undefined || member.IsWriter === true;
}
