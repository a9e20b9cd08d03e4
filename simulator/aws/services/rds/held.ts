import type { Commits } from './model.ts';
import type { RdsState } from './state.ts';
import { rowsOf, until } from './volumes.ts';

/** Returns the commit ranges on a cluster's volume, newest first. A range still being written is open-ended. */
export function heldBy(state: RdsState, clusterArn: string): readonly Commits[] {
  const cluster = state.clusters.get(clusterArn);
  return cluster === undefined ? [] : rowsOf(state, cluster);
}

/** Returns the rows of a cluster up to now, oldest first, or undefined if there is no such cluster. */
export function rowsNow(state: RdsState, region: string, clusterId: string): readonly Commits[] | undefined {
  const cluster = state.findCluster(region, clusterId);
  return cluster && until(rowsOf(state, cluster), state.clock.now_ms()).reverse();
}

/** Returns the rows in a snapshot, oldest first, or undefined if there is no snapshot of that name (any more). */
export function rowsOfSnapshot(state: RdsState, region: string, id: string): readonly Commits[] | undefined {
  const snapshot = state.liveSnapshots(region).find((one) => one.id === id.toLowerCase());
  return snapshot?.rows.toReversed();
}
