import type { RdsInstance } from '../../core/aws/rds-instance.ts';
import type { MetricPoint } from '../../core/aws/stores.ts';
import type { DatabaseObserved } from '../../core/aws/topology.ts';
import { known, type Observed, unknown } from '../../core/base/observed.ts';
import type { ReplicaApp } from '../../core/data/rds-replica/config.ts';
import { toClusterObserved, toMembership } from '../../core/data/rds-replica/instance.ts';
import { findAppliedUntil_ms, findReplicatedUntil_ms, toLossBoundingLag } from '../../core/data/rds-replica/lag.ts';
import type { FenceObservation, FenceState } from '../../core/events/fence.ts';
import type { Topology } from '../../core/plan/placement/topology.ts';
import type { UsersObserved } from '../../core/plan/placement/users.ts';
import type { OldRegionTaskState } from '../../lambdas/steps/promote-database/last-writes.ts';
import { getShop, HOME, observedDatabase, observedService, STANDBY } from '../core/fixture.ts';
import { getNow, getNow_ms } from './ledger.ts';
import {
  areHomeApisSilent,
  areTasksRunning,
  areUsersServed,
  hasMoveBegun,
  isJobRunning,
  NEVER,
  type World,
} from './world.ts';

const METRIC_DELAY_S = 60;

const readLagPoints = ({ lagPoints, metric, now_s }: World): readonly MetricPoint[] =>
  (metric === 'unreadable' ? [] : lagPoints)
    .map(({ at_s, lag_s }) => ({ value: lag_s, age_s: now_s - at_s }))
    .filter(({ age_s }) => age_s >= METRIC_DELAY_S);

function observeAurora(world: World): DatabaseObserved {
  const [point] = readLagPoints(world);
  const dataLossAllowed = world.effect?.canLose === true;
  const status = dataLossAllowed ? 'failing-over' : 'switching-over';

  return observedDatabase({
    lag: point ? known({ lag_ms: point.value * 1000, age_s: point.age_s }) : unknown('CloudWatch fails'),
    ...(hasMoveBegun(world) && { status, failover: { status, dataLossAllowed } }),
  });
}

function observeReplica(world: World): DatabaseObserved {
  const app = getShop(world.config) as ReplicaApp;
  const lagPoints = readLagPoints(world);
  const instance: RdsInstance = {
    DBInstanceArn: `arn:aws:rds:${STANDBY}:111122223333:db:shop-usw2`,
    DBInstanceStatus: hasMoveBegun(world) ? 'modifying' : 'available',
    Engine: world.isMySql ? 'mysql' : 'postgres',
    ReadReplicaSourceDBInstanceIdentifier: `arn:aws:rds:${HOME}:111122223333:db:shop-use1`,
    StatusInfos: [{ StatusType: 'read replication', Status: 'replicating' }],
  };

  return {
    globalCluster: 'shop-usw2',
    ...toMembership(app, instance),
    failover: hasMoveBegun(world) ? { status: 'modifying' } : undefined,
    standbyCluster: known(toClusterObserved(app, instance)),
    homeVersion: unknown('not queried'),
    lag: toLossBoundingLag(lagPoints),
    replica: {
      instance,
      homeInstance: undefined,
      lagPoints,
      replicatedUntil_ms: findReplicatedUntil_ms(instance, lagPoints, [], getNow_ms(world)),
      appliedUntil_ms: findAppliedUntil_ms(lagPoints, getNow_ms(world)),
    },
  };
}

export const observeDatabase = (world: World): Observed<DatabaseObserved> =>
  known(world.isReplica ? observeReplica(world) : observeAurora(world));

export const observeTopology = (world: World): Partial<Topology> => ({
  at: getNow(world),
  database: observeDatabase(world),
  approvalTime_s: 900,
  homeServices: world.homeApis === 'silent' ? [unknown('no answer', 'silent')] : [],
});

export const observeUsers = (world: World): UsersObserved => ({
  at: getNow(world),
  canWrite: areUsersServed(world) ? 'all' : 'none',
  regions: areUsersServed(world) ? [HOME] : [],
  routedTo: [world.doUsersStayHome ? HOME : STANDBY],
  writer: HOME,
});

export function observeFenceState(world: World): FenceState {
  if (areHomeApisSilent(world)) return 'unreachable';
  return areTasksRunning(world) || isJobRunning(world) ? 'draining' : 'fenced';
}

export function observeHomeTasks(world: World): OldRegionTaskState {
  if (areHomeApisSilent(world)) return 'unseen';
  return areTasksRunning(world) ? 'restarted' : 'stopped';
}

export function observeHomeServices(world: World): FenceObservation {
  const desired = world.tasksStopAt_s === NEVER ? 1 : 0;
  const counts = { min: undefined, max: undefined, desired, running: areTasksRunning(world) ? 1 : 0 };
  const services = getShop(world.config).services.map(({ name }): FenceObservation['services'][number] =>
    areHomeApisSilent(world)
      ? { ok: false, failure: { kind: 'silent', text: 'no answer' } }
      : { ok: true, value: observedService({ name, region: HOME, ...counts }) },
  );

  return { listeners: [], services, workers: [] };
}
