import { type ClusterObserved, type DatabaseObserved, findWriter } from '../../aws/topology.ts';
import { isNotFound } from '../../base/observed.ts';
import { formatDuration, formatMilliseconds } from '../../base/units.ts';
import type { FailbackFacts } from '../database-plan.ts';
import { findMember, getWriterKind, isHeadless, isStandalone } from '../database-state.ts';
import { describeHomeWriteRisk } from '../rebuild.ts';
import type { AuroraApp } from './config.ts';

/**
 * Where a failback begins. Muster observes this and does not rely on older records.
 * `rejoined`: home's cluster follows the writer again. `resynchronising`: it does not have all data yet.
 * `home-writes`: the writer is home already. `unreachable`: home does not answer. `stale`: home's cluster is a separate
 * writer, and its data has diverged. `two-writers`: the same, and home is in use.
 * `gone`: home has no cluster. `unfinished`: its recreation has begun. `elsewhere`: the clusters differ from
 * muster.yaml.
 */
export type HomeDatabaseState =
  | {
      readonly state: 'rejoined' | 'resynchronising' | 'home-writes' | 'stale' | 'unfinished';
      readonly home: ClusterObserved;
      readonly why: string;
    }
  | { readonly state: 'unreachable' | 'two-writers' | 'gone' | 'elsewhere'; readonly why: string };

export function evaluateHomeDatabase(app: AuroraApp, facts: FailbackFacts): HomeDatabaseState {
  const { database } = app;
  const activeDatabase = facts.database?.known === true ? facts.database.value : undefined;
  const { homeDatabase } = facts;
  if (homeDatabase?.known !== true) {
    return { state: 'unreachable', why: homeDatabase?.why ?? `RDS in ${app.home} was not asked` };
  }
  const cluster = homeDatabase.value.standbyCluster;
  if (!cluster.known && !isNotFound(cluster)) return { state: 'unreachable', why: cluster.why };
  const home = cluster.known ? cluster.value : undefined;
  const goneState: HomeDatabaseState = { state: 'gone', why: `RDS in ${app.home} has no cluster ${database.home}` };
  if (activeDatabase === undefined) {
    return { state: 'unreachable', why: `the database cannot be seen from ${app.standby}` };
  }
  // The old global cluster names home as its writer then, and that is not the one that counts.
  if (isStandalone(activeDatabase)) return home === undefined ? goneState : evaluateDetachedHome(app, facts, home);
  // Both regions' control planes must say so, because one alone may show an old state.
  if (
    home !== undefined &&
    getWriterKind(homeDatabase.value, home.arn) !== undefined &&
    findWriter(activeDatabase)?.region === app.home
  ) {
    return { state: 'home-writes', home, why: `the writer is ${home.arn}` };
  }
  const standby = activeDatabase.standbyCluster.known ? activeDatabase.standbyCluster.value : undefined;
  if (standby === undefined || getWriterKind(activeDatabase, standby.arn) === undefined) {
    const writer = findWriter(activeDatabase)?.clusterArn ?? 'no cluster that AWS names';
    return { state: 'elsewhere', why: `the writer is ${writer}, not ${database.standby} in ${app.standby}` };
  }
  if (home === undefined) return goneState;
  const member = findMember(activeDatabase, home.arn);
  if (member === undefined) return evaluateDetachedHome(app, facts, home);
  if (isHeadless(home)) {
    return {
      state: 'unfinished',
      home,
      why: `${home.arn} is a member of ${activeDatabase.globalCluster} without an instance`,
    };
  }
  return evaluateReplication(home, member.synchronization, homeDatabase.value);
}

/** Judges a home cluster that does not follow the active writer. The data of the two has diverged. */
function evaluateDetachedHome(app: AuroraApp, facts: FailbackFacts, home: ClusterObserved): HomeDatabaseState {
  const homeRole = home.memberOf === undefined ? 'a cluster of its own' : 'the writer of the old global cluster';
  const staleReason = `${home.arn} is ${homeRole}, and does not follow the active writer in ${app.standby}`;
  const writeRisk = describeHomeWriteRisk(facts);
  if (writeRisk === undefined) return { state: 'stale', home, why: staleReason };
  return { state: 'two-writers', why: `${staleReason}; ${writeRisk}, so that both may be taking writes` };
}

function evaluateReplication(
  home: ClusterObserved,
  synchronization: string | undefined,
  observedFromHome: DatabaseObserved,
): HomeDatabaseState {
  const { lag } = observedFromHome;
  if (synchronization === 'connected' && lag.known && lag.value.age_s <= MAX_LAG_AGE_S && home.status === 'available') {
    return { state: 'rejoined', home, why: `${home.arn} follows, ${formatMilliseconds(lag.value.lag_ms)} behind` };
  }
  const details = [
    synchronization ?? 'Aurora names no synchronization status',
    ...(home.status === 'available' ? [] : [`the cluster is ${home.status}`]),
    lag.known
      ? `lag ${formatMilliseconds(lag.value.lag_ms)}, ${formatDuration(Math.round(lag.value.age_s))} old`
      : `replication lag: ${lag.why}`,
  ];
  return { state: 'resynchronising', home, why: `${home.arn} is not in step yet: ${details.join('; ')}` };
}

/** CloudWatch has the lag once a minute, with a delay. An older data point means that no data is copied. */
const MAX_LAG_AGE_S = 300;
