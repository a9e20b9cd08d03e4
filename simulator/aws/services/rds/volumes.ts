import type { ClusterState, Commits, Volume } from './model.ts';
import type { RdsState } from './state.ts';

/** The volume of a cluster that is being created: nothing is on it yet. */
export function emptyVolume(clusterArn: string): Volume {
  return { clusterArn, inherited: [], writesSince_ms: undefined, follows: undefined, complete: false };
}

/** Gives the cluster a new volume that holds only its own commits, starting at `since_ms`. */
export function beginVolume(cluster: ClusterState, since_ms: number): void {
  cluster.volume = { ...emptyVolume(cluster.arn), writesSince_ms: since_ms, complete: true };
}

/** Replaces the cluster's volume with a copy of `source`'s, which may be incomplete. Its old data is discarded. */
export function followVolume(cluster: ClusterState, source: ClusterState, complete: boolean): void {
  cluster.volume = { ...emptyVolume(cluster.arn), follows: source.volume, complete };
}

/** Makes the cluster's volume writable, starting from the data that has been replicated so far. */
export function takeOverVolume(state: RdsState, cluster: ClusterState): void {
  const inherited = rowsOf(state, cluster);
  cluster.volume = { ...emptyVolume(cluster.arn), inherited, writesSince_ms: state.clock.now_ms(), complete: true };
}

/**
 * Returns the rows on a cluster's volume, newest first. A writer's own span has no end. Rows of other clusters are missing,
 * even if they were acknowledged.
 */
export function rowsOf(state: RdsState, cluster: ClusterState): readonly Commits[] {
  const { volume } = cluster;
  if (!volume.complete) return [];
  return volume.follows === undefined ? held(volume) : until(held(volume.follows), state.replicatedUntil(cluster));
}

function held({ clusterArn, inherited, writesSince_ms, follows }: Volume): readonly Commits[] {
  // A volume follows a writer's: what a writer's follows in turn was settled when it became one.
  if (follows !== undefined || writesSince_ms === undefined) return inherited;
  return [{ clusterArn, from_ms: writesSince_ms, to_ms: Number.POSITIVE_INFINITY }, ...inherited];
}

/** Returns the rows that were committed before an instant. */
export function until(rows: readonly Commits[], end_ms: number): Commits[] {
  return rows.map((one) => ({ ...one, to_ms: Math.min(one.to_ms, end_ms) })).filter((one) => one.from_ms < one.to_ms);
}
