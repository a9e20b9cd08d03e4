import { findStaleSnapshotProblem, type SnapshotObserved } from '../../aws/snapshots.ts';
import type { DatabaseObserved } from '../../aws/topology.ts';
import type { Observed } from '../../base/observed.ts';
import { getWriterKind, isHeadless } from '../../data/database-state.ts';
import { findFailedStatus } from '../../data/failed-database.ts';
import { getMoveRules } from '../../data/kinds.ts';
import { isReplacedSince } from '../../data/newest-data.ts';
import { type DatabaseDeletion, getRebuild, parseRdsResourceName } from '../../data/rebuild.ts';
import type { ConnectionSamples } from '../../data/shape.ts';
import type { Operation } from '../../operation/operation.ts';
import type { Plan } from '../../plan/plan.ts';
import { formatDuration } from '../../wording/text.ts';
import type { StaleSnapshotData } from '../snapshot-stale/definition.ts';

export const IDLE_BEFORE_DELETE_MINUTES = 15;
/** Minutes to wait until clients disconnect. After that, people are asked about them. */
export const DISCONNECT_TIMEOUT_MINUTES = 45;
/** Tolerance for connection metrics, which CloudWatch publishes a minute or two late and sometimes omits. */
const METRIC_DELAY_MINUTES = 2;

/**
 * Returns why the cluster may still be in use, or undefined if no client has connected for
 * `IDLE_BEFORE_DELETE_MINUTES`. A missing data point does not count as zero connections. Pure.
 */
export function findReasonClusterNotIdle(samples: ConnectionSamples): string | undefined {
  const recentSamples = samples.filter(
    ({ age_s }) => age_s <= (IDLE_BEFORE_DELETE_MINUTES + METRIC_DELAY_MINUTES) * 60,
  );
  const peakCount = Math.max(0, ...recentSamples.map(({ count }) => count));
  const lastBusySample = recentSamples.find(({ count }) => count > 0);
  if (lastBusySample !== undefined) {
    return `up to ${peakCount} client${peakCount === 1 ? ' was' : 's were'} connected in the last ${IDLE_BEFORE_DELETE_MINUTES} minutes, the last ${formatDuration(Math.max(60, Math.round(lastBusySample.age_s / 60) * 60))} ago`;
  }
  return recentSamples.length >= IDLE_BEFORE_DELETE_MINUTES - METRIC_DELAY_MINUTES
    ? undefined
    : `CloudWatch has ${recentSamples.length} of the last ${IDLE_BEFORE_DELETE_MINUTES} minutes of its connections, and what is missing is not zero`;
}

/** Without a final snapshot any write may be lost, because CloudWatch can miss a short connection. */
export function planDeletion(snapshot: string, finalSnapshot: string | undefined, isInUse: boolean): DatabaseDeletion {
  if (finalSnapshot === undefined) return { snapshot, despiteClients: true };
  return { snapshot, finalSnapshot, ...(isInUse && { disconnectsClients: true }) };
}

/** Returns whether people have approved this deletion, or one that does more harm. */
export function isCoveredByApproval(deletion: DatabaseDeletion, approved: DatabaseDeletion | undefined): boolean {
  if (approved?.snapshot !== deletion.snapshot) return false;
  if (approved.despiteClients) return true;
  return !deletion.despiteClients && (!deletion.disconnectsClients || approved.disconnectsClients === true);
}

export function withDeletion(plan: Plan, deletion: DatabaseDeletion): Plan {
  const { database } = plan;
  if (database.rebuild === undefined) throw new Error('the plan deletes nothing');
  return { ...plan, database: { ...database, rebuild: { ...database.rebuild, deletion } } };
}

/**
 * Returns the report's notes on home's old database: which writes exist only in its snapshot, and how to compare the
 * snapshot with the live database. Pure.
 */
export function formatSnapshotNotes(
  data: StaleSnapshotData | undefined,
  plan: Pick<Plan, 'to' | 'database'>,
): readonly string[] {
  const { to } = plan;
  if (data?.snapshot == null) return [];
  const sinceText = data.since === null ? 'since the standby took over' : `from ${data.since}`;
  const engine = String(data.shape?.cluster['Engine'] ?? 'ENGINE');
  // DONE shows only the first sentence.
  const earlierText = data.replaces === undefined ? '' : `, and the earlier snapshot can go: ${data.replaces}`;
  return [
    `keep the snapshot ${data.snapshot} in ${to} while you need the old database's unreplicated writes${earlierText}. The rows were written ${sinceText} until ${data.at ?? 'its deletion'}. To compare, restore the snapshot as a separate database: ${getMoveRules(plan).formatRestoreCommand(data.snapshot, to, engine)}. Delete the snapshot when you no longer need its rows`,
  ];
}

/** The state that Muster checks right before each call that deletes something. */
export interface DeletionObservation {
  readonly homeCluster: { readonly arn: string; readonly id: string; readonly encrypted: boolean };
  /** The database as the writer's region sees it, so `standbyCluster` is the writer's. */
  readonly activeDatabase: Observed<DatabaseObserved>;
  readonly snapshot: SnapshotObserved | undefined;
  /** The state of the snapshot's key. Undefined if the snapshot is not encrypted. */
  readonly kmsKeyState: string | undefined;
  /** Why the region has no room for the final snapshot. */
  readonly quotaBlocker?: string | undefined;
}

/**
 * Returns why home's cluster must not be deleted, or undefined if its state allows it. The runner checks whether people
 * have approved it. Pure.
 */
export function findDeletionBlocker(observation: DeletionObservation, operation: Operation): string | undefined {
  const staleDatabase = getRebuild(operation.plan)?.stale;
  const { homeCluster } = observation;
  if (
    staleDatabase == null ||
    homeCluster.id === '' ||
    homeCluster.id !== staleDatabase.id ||
    homeCluster.arn !== staleDatabase.arn
  ) {
    return `${homeCluster.arn} is not the database of the plan: it was created again meanwhile`;
  }
  return (
    findActiveClusterProblem(observation, operation) ??
    findSnapshotBlocker(observation, operation) ??
    observation.quotaBlocker
  );
}

/** Checks that the active cluster is healthy and is not the one to delete. It holds the only other copy of the data. */
function findActiveClusterProblem(
  { homeCluster, activeDatabase }: DeletionObservation,
  { plan, request }: Operation,
): string | undefined {
  const writerArn = plan.database.writerArn ?? null;
  if (homeCluster.arn === writerArn) return `${homeCluster.arn} is the active database`;
  if (!activeDatabase.known) return `the active database cannot be seen: ${activeDatabase.why}`;
  const { standbyCluster: cluster } = activeDatabase.value;
  if (!cluster.known) return `the active database cannot be seen: ${cluster.why}`;
  const { arn } = cluster.value;
  if (arn !== writerArn) return `the active database was ${writerArn ?? 'unknown'} and is now ${arn}`;
  if (isReplacedSince(cluster.value, { at: request.draftedAt }))
    return `the active database ${parseRdsResourceName(arn)} was created again, and may lack the newest data`;
  if (getWriterKind(activeDatabase.value, arn) === undefined) return `${arn} is not the writer`;
  if (findFailedStatus(cluster.value) !== undefined || isHeadless(cluster.value))
    return `the active database ${parseRdsResourceName(arn)} is not well`;
  return undefined;
}

function findSnapshotBlocker(
  { homeCluster, snapshot, kmsKeyState }: DeletionObservation,
  operation: Operation,
): string | undefined {
  if (snapshot === undefined) return 'its snapshot is not there';
  const problem = findStaleSnapshotProblem(snapshot, homeCluster, operation);
  if (problem !== undefined) return problem;
  if (snapshot.status !== 'available') return `the snapshot ${snapshot.id} is ${snapshot.status}`;
  return snapshot.encrypted === true && kmsKeyState !== 'Enabled'
    ? `the key of the snapshot ${snapshot.id} is ${kmsKeyState ?? 'unknown'}: it could not be restored`
    : undefined;
}
