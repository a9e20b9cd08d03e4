import type { DatabaseObserved } from '../../core/aws/topology.ts';
import { KIND_TRAITS } from '../../core/base/kinds.ts';
import type { Observed } from '../../core/base/observed.ts';
import { known, unknown } from '../../core/base/observed.ts';
import { getRebuild, isStandbyRebuild } from '../../core/data/rebuild.ts';
import { type DatabaseShape, withDeletedPartsRestored } from '../../core/data/shape.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { getStepData } from '../../core/runner/step-data.ts';
import { findUnseenFinalSnapshot, getLatestVerifiedSnapshot } from '../../core/steps/delete-stale/kept-snapshot.ts';
import { promoteDatabase } from '../../core/steps/promote-database/definition.ts';
import { type StaleSnapshotData, snapshotStale } from '../../core/steps/snapshot-stale/definition.ts';
import { getClientOptions } from '../base/client-options.ts';
import { STANDARD_RETRY } from '../base/clients.ts';
import type { ActiveDatabase, ClusterDetails, RebuildClient } from '../data/database-client.ts';
import { getRebuildClient } from '../data/kinds.ts';
import { readHomeShape } from '../ledger/home-shape.ts';
import type { Ledger } from '../ledger/ledger.ts';
import { loadOperationsBackTo } from '../ledger/recent-operations.ts';
import { observeAppDatabase } from '../plan/observe.ts';
import type { StepContext } from '../runner/step.ts';

/** Returns the rebuild client. Its "home" is the side being rebuilt, which may be the standby (`orientAppForRebuild`). */
export function requireRebuildClient({ configuredApp }: Pick<StepContext, 'configuredApp'>): RebuildClient {
  const client = getRebuildClient(configuredApp, getClientOptions(configuredApp, STANDARD_RETRY));
  if (client === null) throw new Error('there is no database to make again');
  return client;
}

/** Observes the database from the writer's region. `standbyCluster` is the active cluster. */
export const observeActiveDatabase = async ({ configuredApp }: StepContext): Promise<Observed<DatabaseObserved>> =>
  (await observeAppDatabase(configuredApp, undefined)) ?? unknown('there is no database');

export function toActiveDatabase(observation: Observed<DatabaseObserved>): Observed<ActiveDatabase> {
  if (!observation.known) return observation;
  const writer = observation.value.standbyCluster;
  return writer.known ? known({ ...observation.value, writer: writer.value }) : writer;
}

export async function findRebuildBlocker(
  context: StepContext,
  homeCluster: ClusterDetails,
  engineVersion: string,
): Promise<string | undefined> {
  const { id, application, plan } = context.operation;
  const client = requireRebuildClient(context);
  // People remove the stale tag to reuse the instance. IAM would deny the deletion too, but only after the approval.
  if (isStandbyRebuild(plan) && homeCluster.isTaggedAsStale !== true)
    return `${client.homeDatabaseName} is no longer tagged as stale, so it may be in use. Check who removed the tag`;
  // Pass the deployed configuration, because the IAM roles cover only the resource names of the last deployment.
  return client.findRebuildBlocker(homeCluster, engineVersion, context.config.applications[application]?.database, id);
}

/** Returns why the region's quota has no room for `count` more snapshots, or undefined if it has. */
export async function findSnapshotQuotaBlocker(context: StepContext, count: number): Promise<string | undefined> {
  const free = await requireRebuildClient(context).countFreeSnapshots();
  if (free === undefined || free >= count) return undefined;
  return `the quota of RDS for manual snapshots in ${context.operation.plan.to} has room for ${Math.max(0, free)}, and the deletion needs ${count}. Delete old snapshots or raise the quota`;
}

export interface StaleHomeHistory {
  /** The time up to which the current writer has all of home's data. UTC, ISO 8601. */
  readonly copiedUntil: string | null;
  /** The result of the newest failback that kept a snapshot since the writer left home. */
  readonly earlierSnapshot: StaleSnapshotData | undefined;
  /** The name of the final snapshot of an earlier operation that ended during its deletion. */
  readonly unseenFinalSnapshot?: string | undefined;
  /** The cluster's settings before an earlier failback removed its deletion protection or its instances. */
  readonly shapeBeforeDeletion?: DatabaseShape | undefined;
}

export async function loadStaleHomeHistory(
  ledger: Ledger,
  { id, application, plan }: StepContext['operation'],
): Promise<StaleHomeHistory> {
  const isOtherWriterMove = (operation: Operation): boolean =>
    operation.id !== id && (hasMovedWriterAway(operation) || hasMovedWriterHome(operation));
  const { operations } = await loadOperationsBackTo(ledger, application, isOtherWriterMove);
  const lastWriterMove = operations.find(isOtherWriterMove);
  const operationsSinceMove = operations
    .slice(0, lastWriterMove && operations.indexOf(lastWriterMove))
    .filter((operation) => operation.id !== id && operation.plan.to === plan.to);
  const earlierSnapshot = operationsSinceMove
    .flatMap((operation) => getLatestVerifiedSnapshot(operation) ?? [])
    .find(({ snapshot }) => snapshot !== null);
  const [unseenFinalSnapshot] = operationsSinceMove.flatMap((operation) => findUnseenFinalSnapshot(operation) ?? []);
  const unfinishedDeletion = operationsSinceMove.find(
    (operation) => getRebuild(operation.plan)?.stale?.id === getRebuild(plan)?.stale?.id && hasBegunDeletion(operation),
  );
  const shapeBeforeDeletion = (unfinishedDeletion && getLatestVerifiedSnapshot(unfinishedDeletion)?.shape) ?? undefined;
  const moveAwayData =
    lastWriterMove !== undefined && hasMovedWriterAway(lastWriterMove)
      ? getStepData(lastWriterMove, promoteDatabase)
      : undefined;
  return { copiedUntil: moveAwayData?.copiedUntil ?? null, earlierSnapshot, unseenFinalSnapshot, shapeBeforeDeletion };
}

const hasBegunDeletion = ({ steps }: Operation): boolean =>
  (steps.get('delete-stale')?.acts ?? []).some(({ act }) => act.kind !== 'take-snapshot');

/**
 * Returns whether a promote moved the writer itself. A promote that was declined, or that found the writer already
 * moved, has not measured replication.
 */
const hasMovedWriterAway = (operation: Operation): boolean =>
  KIND_TRAITS[operation.plan.kind].sides.to === 'standby' && getStepData(operation, promoteDatabase)?.by != null;

/**
 * Returns whether an operation moved the writer home. The history search ends there, because older operations belong to
 * an earlier failover.
 */
const hasMovedWriterHome = (operation: Operation): boolean =>
  KIND_TRAITS[operation.plan.kind].sides.to === 'home' && getStepData(operation, promoteDatabase) !== undefined;

export const readRecordedShape = ({ ledger, operation }: StepContext): Promise<DatabaseShape | undefined> =>
  readHomeShape(ledger, operation.application);

/** Returns how to create home's database. People may have begun to delete the old cluster before its snapshot. */
export async function readShapeToCreate(context: StepContext): Promise<DatabaseShape | undefined> {
  const shape = getStepData(context.operation, snapshotStale)?.shape;
  // Never use the recorded settings for the standby, because they name home's subnets and keys.
  if (isStandbyRebuild(context.operation.plan)) return shape ?? undefined;
  if (shape != null && shape.instances.length > 0) return shape;
  const recordedShape = await readRecordedShape(context);
  return shape != null && recordedShape !== undefined
    ? withDeletedPartsRestored(shape, recordedShape)
    : (shape ?? recordedShape);
}
