import * as schemas from '@aws-sdk/client-rds';
import type { Service } from '../../service.ts';
import type { MetricSink } from '../cloudwatch/cloudwatch.ts';
import type { ServiceOptions } from '../regional/options.ts';
import type { WorkSpan } from '../regional/work.ts';
import { clusterOperations } from './clusters.ts';
import { publishConnections } from './connections.ts';
import { controls, type RdsControls } from './controls.ts';
import type { Faults } from './faults.ts';
import { refuseForeignParameters } from './foreign-parameters.ts';
import { forwardsTo } from './forwarding.ts';
import { globalOperations } from './globals.ts';
import { heldBy, rowsNow, rowsOfSnapshot } from './held.ts';
import { instanceOperations } from './instances.ts';
import { publishLag } from './lag.ts';
import type { ClusterState, Commits, RdsEvent, WriterChange } from './model.ts';
import { offerOperations } from './offers.ts';
import { createParameterValues, type ParameterValues } from './parameters.ts';
import { createProxies, type ProxyControls } from './proxies.ts';
import { recordOperations } from './records.ts';
import { publishReplicaLag } from './replica-lag.ts';
import { replicaOperations } from './replica-operations.ts';
import { type SeedReplica, seedReplica, setReplicationBroken } from './replicas.ts';
import { type SeedGlobal, seedGlobal } from './seed.ts';
import { RdsState } from './state.ts';
import { isShownDown } from './statuses.ts';
import { cancelTransfer, releaseHeld } from './transfer.ts';
import { lost_ms } from './writer.ts';

interface RdsOptions extends ServiceOptions {
  /** Receives the replication lag. Without it, CloudWatch has no data about the lag. */
  readonly metrics?: MetricSink;
  /** Returns the state of a key in KMS, or undefined for an unknown key. Without it, every key is usable. */
  readonly keyState?: (region: string, key: string) => string | undefined;
}

/** A change of writer, and what of the old writer's commits the new one never got (milliseconds of writing time). */
interface WriterChangeReport {
  readonly at_ms: number;
  readonly globalClusterId: string;
  readonly how: WriterChange['how'];
  readonly fromArn: string | undefined;
  readonly toArn: string;
  /** Everything that the old writer committed before this instant reached the new one. */
  readonly replicatedUntil_ms: number;
  readonly lost_ms: number;
}

export interface Rds extends RdsControls, ProxyControls, Pick<ParameterValues, 'setParameters'> {
  readonly service: Service;
  /** Seeds a global database in steady state, with every member available and connected. */
  seedGlobal(seed: SeedGlobal): void;
  seedReplica(seed: SeedReplica): void;
  isPromoting(region: string, id: string): boolean;
  /** Breaks or restores a read replica's replication. */
  setReplicationBroken(region: string, id: string, isBroken: boolean): void;
  /** The ARN of the global cluster's writer, as the control plane says. */
  writerOf(globalClusterId: string): string | undefined;
  /** Returns whether a client that reaches this cluster can commit now, regardless of what the control plane reports. */
  acceptsWrites(region: string, clusterId: string): boolean;
  acceptsReads(region: string, clusterId: string): boolean;
  /**
   * Returns the cluster that takes a write which this secondary forwards now. Returns undefined if it refuses the
   * write, or is no secondary.
   */
  forwardsTo(region: string, clusterId: string): { readonly region: string; readonly clusterId: string } | undefined;
  /** Whether the cluster belongs to a global cluster now. */
  isMember(region: string, clusterId: string): boolean;
  /** Every span of time in which a cluster took writes, finished or not; two that overlap are a split brain. */
  writableSpans(): { readonly clusterId: string; readonly from_ms: number; readonly to_ms: number | undefined }[];
  /** Every cluster that takes writes now; more than one of an application is a split brain. */
  acceptingWrites(): { readonly region: string; readonly clusterId: string }[];
  /**
   * Returns the cluster that a database host name resolves to now. The name is a cluster's endpoint or a global writer
   * endpoint.
   */
  endpointLeadsTo(host: string): { readonly region: string; readonly clusterId: string } | undefined;
  endpointOf(region: string, clusterId: string): string | undefined;
  globalEndpointOf(globalClusterId: string): string | undefined;
  setLag_ms(globalClusterId: string, lag_ms: number): void;
  /** Stops or resumes replication, as a partition between the regions does. No status changes. */
  setReplicationStalled(globalClusterId: string, isStalled: boolean): void;
  /** Returns a secondary's actual replication lag, or undefined while it receives no data. */
  lagOf_ms(region: string, clusterId: string): number | undefined;
  writerChanges(globalClusterId?: string): WriterChangeReport[];
  /** Returns the commit ranges on a cluster's volume, newest first. A range still being written is open-ended. */
  heldBy(clusterArn: string): readonly Commits[];
  /**
   * Returns the rows that a cluster truly holds now, oldest first, or undefined if there is no such cluster. Rows that
   * are still being copied, or were on a replaced volume, are missing.
   */
  rowsOf(region: string, clusterId: string): readonly Commits[] | undefined;
  /** The snapshots that a region has of a cluster, by their identifiers; the cluster itself may be gone. */
  snapshotsOf(region: string, clusterId: string): readonly string[];
  /** Returns whether the cluster has an available manual snapshot. An earlier cluster of this name does not count. */
  isKept(region: string, clusterId: string): boolean;
  /** Returns whether the database shows a status such as `failed`, in which RDS takes no snapshot of it. */
  isShownDown(region: string, clusterId: string): boolean;
  /** Returns the rows in a snapshot, oldest first, or undefined if the region has no snapshot of that name (any more). */
  rowsOfSnapshot(region: string, snapshotId: string): readonly Commits[] | undefined;
  /** Returns the actual data loss so far, over all writer changes of the global cluster, including detaches. */
  dataLost_ms(globalClusterId: string): number;
  /** The injectable RDS faults. All are off by default. */
  readonly faults: Faults;
  /** Returns the time spans in which RDS worked on a cluster, instance, snapshot, copy or move, in any region. */
  worked(): readonly WorkSpan[];
  /** How many clients are connected to a cluster now, whatever CloudWatch shows. */
  clientsOf(region: string, clusterId: string): number;
  events(): readonly RdsEvent[];
  /** Subscribes to RDS events, so that they can be forwarded to EventBridge and SNS. */
  onEvent(listener: (event: RdsEvent) => void): void;
}

export function createRds(options: RdsOptions): Rds {
  const state = new RdsState(options.clock, options.random.split('rds'), options.environment, options.accountId);
  state.keyState = options.keyState;
  if (options.metrics !== undefined) {
    publishLag(state, options.metrics);
    publishReplicaLag(state, options.metrics);
    publishConnections(state, options.metrics);
  }
  state.faults.onTurnedOff((name) => {
    if (name === 'failover-hangs') releaseHeld(state);
  });
  const find = (region: string, id: string): ClusterState | undefined => state.findCluster(region, id);
  const location = (cluster: ClusterState): { region: string; clusterId: string } => ({
    region: cluster.region,
    clusterId: cluster.id,
  });
  const changes = (id?: string): WriterChangeReport[] =>
    state.writerChanges
      .filter((one) => id === undefined || one.globalClusterId === id.toLowerCase())
      .map((one) => report(state, one));
  const { operations: proxyOperations, ...proxyControls } = createProxies(state);
  const { setParameters, operations: parameterOperations } = createParameterValues(state);
  return {
    ...proxyControls,
    setParameters,
    service: {
      id: 'rds',
      schemas,
      operations: refuseForeignParameters(state, {
        ...globalOperations(state),
        ...clusterOperations(state),
        ...instanceOperations(state),
        ...replicaOperations(state),
        ...recordOperations(state),
        ...offerOperations(state),
        ...proxyOperations,
        ...parameterOperations,
      }),
    },
    seedGlobal: (seed) => seedGlobal(state, seed),
    seedReplica: (seed) => seedReplica(state, seed),
    isPromoting: (region, id) => find(region, id)?.plain?.promotedAt_ms !== undefined && !find(region, id)?.takesWrites,
    setReplicationBroken: (region, id, isBroken) => setReplicationBroken(state, region, id, isBroken),
    writerOf: (id) => {
      const global = state.findGlobal(id);
      return global === undefined ? undefined : state.writer(global)?.arn;
    },
    acceptsWrites: (region, id) => {
      const cluster = find(region, id);
      return cluster !== undefined && state.acceptsWrites(cluster);
    },
    acceptsReads: (region, id) => {
      const cluster = find(region, id);
      return cluster !== undefined && state.acceptsReads(cluster);
    },
    forwardsTo: (region, id) => {
      const cluster = find(region, id);
      const writer = cluster === undefined ? undefined : forwardsTo(state, cluster);
      return writer === undefined ? undefined : location(writer);
    },
    isMember: (region, id) => find(region, id)?.globalClusterId !== undefined,
    writableSpans: () =>
      [...state.deleted, ...state.clusters.values()].flatMap(({ id, writable }) =>
        writable.map((span) => ({ clusterId: id, ...span })),
      ),
    acceptingWrites: () => [...state.clusters.values()].filter((one) => state.acceptsWrites(one)).map(location),
    endpointLeadsTo: (host) => {
      const cluster = clusterBehind(state, host);
      return cluster === undefined ? undefined : location(cluster);
    },
    endpointOf: (region, id) => find(region, id)?.endpoint,
    globalEndpointOf: (id) => state.findGlobal(id)?.endpoint,
    setLag_ms: (id, lag_ms) => {
      state.global(id).lag_ms = lag_ms;
      state.observe();
    },
    setReplicationStalled: (id, isStalled) => {
      // The application may have left its global cluster during the stall.
      const global = state.findGlobal(id);
      if (global !== undefined) global.isStalled = isStalled;
      state.observe();
    },
    lagOf_ms: (region, id) => {
      const cluster = find(region, id);
      return cluster === undefined ? undefined : state.lagNow_ms(cluster);
    },
    writerChanges: changes,
    heldBy: (arn) => heldBy(state, arn),
    rowsOf: (region, id) => rowsNow(state, region, id),
    snapshotsOf: (region, id) =>
      state
        .liveSnapshots(region)
        .filter((one) => one.clusterId === id.toLowerCase())
        .map((one) => one.id),
    isKept: (region, id) => {
      const { resourceId } = state.cluster(region, id);
      return state
        .liveSnapshots(region)
        .some((one) => one.clusterResourceId === resourceId && one.type === 'manual' && one.status === 'available');
    },
    isShownDown: (region, id) => isShownDown(state.cluster(region, id)),
    rowsOfSnapshot: (region, id) => rowsOfSnapshot(state, region, id),
    dataLost_ms: (id) => changes(id).reduce((sum, change) => sum + change.lost_ms, 0),
    faults: state.faults,
    ...controls(state, (global) => {
      if (global.transfer !== undefined) cancelTransfer(state, global, global.transfer);
    }),
    worked: () => state.worked,
    clientsOf: (region, id) => [...(find(region, id)?.clients.values() ?? [])].reduce((sum, one) => sum + one, 0),
    events: () => state.events,
    onEvent: (listener) => {
      state.eventListeners.push(listener);
    },
  };
}

function report(state: RdsState, change: WriterChange): WriterChangeReport {
  return {
    at_ms: change.at_ms,
    globalClusterId: change.globalClusterId,
    how: change.how,
    fromArn: change.from?.arn,
    toArn: change.to.arn,
    replicatedUntil_ms: change.replicatedUntil_ms,
    lost_ms: lost_ms(state, change),
  };
}

function clusterBehind(state: RdsState, host: string): ClusterState | undefined {
  const clusters = [...state.clusters.values()];
  const global = [...state.globals.values()].find((one) => one.endpoint === host);
  if (global !== undefined) return clusters.find((one) => one.arn === global.endpointLeadsTo);
  return clusters.find((one) => one.endpoint === host || one.readerEndpoint === host);
}
