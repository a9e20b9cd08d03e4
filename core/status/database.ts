import { type DatabaseObserved, getNewestLag_ms, getProvenLag } from '../aws/topology.ts';
import type { ApplicationConfig } from '../base/config/schema.ts';
import { type Observed, unknown } from '../base/observed.ts';
import {
  findMember,
  findWriterRegion,
  formatInstanceSummary,
  getWriterKind,
  isStandalone,
} from '../data/database-state.ts';
import { getDatabaseRules } from '../data/kinds.ts';
import { findNewestData, getDatabasesBySide } from '../data/newest-data.ts';
import { findRouteToDatabase } from '../plan/placement/old-writer.ts';
import { listPossibleUserRegions } from '../plan/placement/placement.ts';
import { isStandbyWriterUsed } from '../plan/placement/standby-use.ts';
import { toPlacement } from '../plan/placement/to-placement.ts';
import type { Topology } from '../plan/placement/topology.ts';
import type { DatabaseStatus } from './data.ts';

/** Returns the database as people see it in the status, or null if the application has none. Pure. */
export function buildDatabaseStatus(topology: Topology, app: ApplicationConfig): DatabaseStatus | null {
  const { database } = topology;
  if (database === undefined) return null;
  const state = database.known ? database.value : undefined;
  const reportedWriter = state === undefined ? null : findWriterRegion(state, app.standby);
  return {
    globalCluster: getDatabaseRules(app).name,
    writer: isDetachedStandbyUnused(topology, app) ? app.home : reportedWriter,
    status: state === undefined ? null : formatGlobalClusterStatus(state),
    standby: state?.standbyCluster.known === true ? formatStandbyCluster(state, state.standbyCluster.value) : null,
    why: findWhyUnknown(database) ?? findWhyUnknown(state?.standbyCluster) ?? null,
    resynchronising: (state?.members ?? []).flatMap(({ region, synchronization }) =>
      synchronization === 'pending-resync' ? [region] : [],
    ),
    ...buildLagStatus(database),
  };
}

/** Returns whether people have detached the standby's database, while all users still write to home's. RDS calls both writers. */
function isDetachedStandbyUnused(topology: Topology, app: ApplicationConfig): boolean {
  const placement = toPlacement(topology, app);
  const { writer } = placement;
  return (
    writer?.known === true &&
    writer.value.oldRegion === app.home &&
    findNewestData(app, topology).holder === 'unproven' &&
    getDatabasesBySide(topology).home.known &&
    listPossibleUserRegions(placement).join() === app.home &&
    findRouteToDatabase(placement, app, app.standby) === undefined &&
    !isStandbyWriterUsed(placement, app)
  );
}

const findWhyUnknown = (observed: Observed<unknown> | undefined): string | undefined =>
  observed === undefined || observed.known ? undefined : observed.why;

const formatGlobalClusterStatus = ({ status, failover }: DatabaseObserved): string =>
  failover === undefined ? status : `${status} (${failover.status})`;

function formatStandbyCluster(
  state: DatabaseObserved,
  { status, instances, source }: Extract<DatabaseObserved['standbyCluster'], { known: true }>['value'],
): string {
  if (state.replica !== undefined) return `${status}, ${source === undefined ? 'no replica' : 'a read replica'}`;
  return `${status}, ${formatInstanceSummary(instances)}${isStandalone(state) ? ', in no global cluster' : ''}`;
}

/**
 * Returns the replication lag of the current secondary cluster. After a promote, the standby's own metric is out of
 * date, so home's is used.
 */
function getFollowerLag(state: DatabaseObserved): DatabaseObserved['lag'] {
  const { standbyCluster, homeLag, lag } = state;
  const writerKind = standbyCluster.known ? getWriterKind(state, standbyCluster.value.arn) : undefined;
  if (writerKind === 'standalone') return unknown('no database follows the writer');
  return homeLag ?? (writerKind === undefined ? lag : unknown('home was not queried'));
}

function buildLagStatus(database: Observed<DatabaseObserved>): Pick<DatabaseStatus, 'lag_ms' | 'lagAge_s' | 'lagWhy'> {
  const lag = database.known ? getProvenLag(getFollowerLag(database.value)) : database;
  return lag.known
    ? { lag_ms: getNewestLag_ms(lag.value), lagAge_s: lag.value.age_s, lagWhy: null }
    : { lag_ms: null, lagAge_s: null, lagWhy: lag.why };
}

/**
 * Returns whether the secondary region's database replicates from the writer. Null if that is unknown, or if there is
 * no database. Pure.
 */
export function isReplicating({ database }: Topology, app: ApplicationConfig): boolean | null {
  if (database?.known !== true || !database.value.standbyCluster.known) return null;
  const { value: state } = database;
  const { arn } = database.value.standbyCluster.value;
  const writerKind = getWriterKind(state, arn);
  if (writerKind === 'standalone') return false;
  const follower =
    writerKind === undefined ? findMember(state, arn) : state.members.find(({ region }) => region === app.home);
  if (state.replica !== undefined)
    return follower !== undefined && (follower.synchronization ?? 'connected') === 'connected';
  return follower !== undefined && follower.synchronization !== 'pending-resync';
}
