import type { Digest } from '../base/canonical.ts';

/**
 * The prefixes of cluster snapshots. Aurora makes one of the old writer when its region is back after a forced move.
 * Its name has this prefix, the cluster's name and a time. It expires with the cluster's retention.
 */
export const RESCUE_SNAPSHOT_PREFIX = 'rds:unplanned-global-failover-';
/** A copy by Muster, which stays until people delete it. */
export const RESCUE_COPY_PREFIX = 'muster-rescue-';

/** Muster's snapshot of a stale cluster before its deletion. It stays until people delete it. */
export const STALE_SNAPSHOT_PREFIX = 'muster-stale-';

export interface SnapshotObserved {
  readonly id: string;
  readonly arn: string;
  /** The name of its cluster. */
  readonly cluster: string;
  /** RDS's status, which may be any text. */
  readonly status: string;
  /** UTC, ISO 8601. Undefined if RDS does not say yet. */
  readonly createdAt: string | undefined;
  /** `DbClusterResourceId` of its cluster. A new cluster with the same name has a different one. */
  readonly clusterResourceId?: string | undefined;
  readonly encrypted?: boolean;
  /** The key that it is encrypted with. */
  readonly kmsKey?: string | undefined;
  /** Muster's operation that made it, by its tag. */
  readonly operation?: string | undefined;
}

export const OPERATION_TAG = 'muster:operation';

/** The longest name that RDS takes, in characters (API reference, CreateDBClusterSnapshot). */
const MAX_NAME_LENGTH = 63;
const HASH_LENGTH = 12;
const truncateForHash = (name: string): string => name.slice(0, MAX_NAME_LENGTH - HASH_LENGTH - 1);

/** Returns the name, or its start and a hash of the whole if it is too long for RDS. */
export const shortenSnapshotName = (name: string, digest: Digest): string =>
  name.length <= MAX_NAME_LENGTH
    ? name
    : `${truncateForHash(name).replace(/-+$/, '')}-${digest(name).slice(0, HASH_LENGTH)}`;

/** Returns the pattern that matches `shortenSnapshotName` of every name with this beginning, for a grant. */
export const getSnapshotNamePattern = (prefix: string): string => `${truncateForHash(prefix)}*`;

/** Returns a new name for each try, because a failed snapshot keeps its name until people delete it. */
export const getStaleSnapshotName = (cluster: string, operation: string, retryCount: number, digest: Digest): string =>
  shortenSnapshotName(
    `${STALE_SNAPSHOT_PREFIX}${cluster.toLowerCase()}-${operation}${retryCount === 0 ? '' : `-${retryCount + 1}`}`,
    digest,
  );

/**
 * Returns why this snapshot does not keep the data of a stale cluster. Undefined if it does, once it is available.
 * Pure.
 */
export function findStaleSnapshotProblem(
  snapshot: SnapshotObserved,
  cluster: { readonly id: string; readonly encrypted: boolean },
  operation: { readonly id: string; readonly request: { readonly draftedAt: string } },
): string | undefined {
  if (snapshot.clusterResourceId === undefined || snapshot.clusterResourceId !== cluster.id) {
    return `the snapshot ${snapshot.id} is of another database (${snapshot.cluster}, ${snapshot.clusterResourceId ?? 'unknown'})`;
  }
  if (
    snapshot.operation !== operation.id ||
    (snapshot.createdAt !== undefined && snapshot.createdAt < operation.request.draftedAt)
  ) {
    return `the snapshot ${snapshot.id} was not made by this operation`;
  }
  if (cluster.encrypted && snapshot.encrypted !== true) return `the snapshot ${snapshot.id} is not encrypted`;
  return snapshot.status === 'creating' || snapshot.status === 'available'
    ? undefined
    : `the snapshot ${snapshot.id} is ${snapshot.status}`;
}

/** Returns the name for the copy of a rescue snapshot. It is always the same, so a repeated copy has no effect. */
export const getRescueCopyName = (rescueId: string, digest: Digest): string =>
  shortenSnapshotName(rescueId.replace(RESCUE_SNAPSHOT_PREFIX, RESCUE_COPY_PREFIX), digest);

/**
 * Returns the newest rescue snapshot of a cluster, and its copy if there is one. Those from before `notBefore` belong to an
 * earlier failover. Pure.
 */
export function findRescueSnapshots(
  cluster: string,
  snapshots: readonly SnapshotObserved[],
  digest: Digest,
  notBefore: string | undefined,
): { readonly rescue: SnapshotObserved | undefined; readonly copy: SnapshotObserved | undefined } {
  const findNewest = (list: readonly SnapshotObserved[]) =>
    list.toSorted((a, b) => ((a.createdAt ?? '') < (b.createdAt ?? '') ? 1 : -1))[0];
  // A copy has the time at which it was made, so it may look newer than its failover.
  const outdatedIds = snapshots
    .filter(({ createdAt }) => createdAt !== undefined && notBefore !== undefined && createdAt < notBefore)
    .flatMap(({ id }) => [id, getRescueCopyName(id, digest)]);
  const clusterSnapshots = snapshots.filter(
    (snapshot) => snapshot.cluster.toLowerCase() === cluster.toLowerCase() && !outdatedIds.includes(snapshot.id),
  );
  const rescue = findNewest(clusterSnapshots.filter(({ id }) => id.startsWith(RESCUE_SNAPSHOT_PREFIX)));
  // The rescue snapshot may have expired since, so its copy counts.
  const copies = clusterSnapshots.filter(({ id }) => id.startsWith(RESCUE_COPY_PREFIX));
  const copy =
    rescue === undefined ? findNewest(copies) : copies.find(({ id }) => id === getRescueCopyName(rescue.id, digest));
  return { rescue, copy };
}

/** The next action for a cluster's rescue snapshot. */
export type RescueSnapshotState =
  | { readonly state: 'none' }
  /** Aurora is still creating it, or failed to. */
  | { readonly state: 'unfinished'; readonly id: string; readonly status: string }
  | { readonly state: 'to-copy'; readonly id: string }
  /** A permanent copy was started or exists. Its status says which. */
  | { readonly state: 'copied'; readonly id: string; readonly status: string };

export function getRescueSnapshotState(
  cluster: string,
  snapshots: readonly SnapshotObserved[],
  digest: Digest,
  notBefore: string | undefined,
): RescueSnapshotState {
  const { rescue, copy } = findRescueSnapshots(cluster, snapshots, digest, notBefore);
  if (copy !== undefined) return { state: 'copied', id: copy.id, status: copy.status };
  if (rescue === undefined) return { state: 'none' };
  return rescue.status === 'available'
    ? { state: 'to-copy', id: rescue.id }
    : { state: 'unfinished', id: rescue.id, status: rescue.status };
}
