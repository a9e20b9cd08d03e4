import type { DatabaseObserved } from '../../aws/topology.ts';
import { failedCheck, passedCheck, type StepCheck, warningCheck } from '../../base/check-results.ts';
import { SIDES, swapSides } from '../../base/side.ts';
import { formatCount, formatDuration } from '../../base/units.ts';
import type { AppRegions, DatabaseRules, DatabaseTask, SyncRules, TaskWork } from '../database-rules.ts';
import { formatLag, isUnpromotable } from '../database-state.ts';
import type { Replica, ReplicaApp } from './config.ts';
import { planReplicaFailback } from './failback.ts';
import { findReplicaFault, findSourceArn } from './instance.ts';
import { findReplicationProblem, toLossLag } from './lag.ts';
import { checkInstances, planReplicaPromote } from './plan.ts';

export function createReplicaRules(database: Replica, { home, standby }: AppRegions): DatabaseRules {
  const app = { database, home, standby };
  return {
    name: database.standby,
    parts: SIDES.map((side) => ({ kind: 'database instance', side, region: app[side], name: database[side] })),
    exclusiveKeys: [{ key: 'standby', value: database.standby, label: 'a read replica' }],
    contradictions: [],
    reversedConfig: swapSides(database),
    hasGlobalEndpoint: false,
    plannedFence: 'everything',
    stuckAfter_s: database.stuckAfter_minutes * 60,
    recreate: database.recreate,
    // RDS copies all data before it calls a new replica available.
    creationLimit_s: 12 * 3600,
    sync: createSyncRules(database),
    planPromote: (facts, choice) => planReplicaPromote(app, facts, choice),
    findLagBefore: ({ lag, replica }, homeSilentFor_s) =>
      lag.known ? toLossLag(replica?.lagPoints ?? [], homeSilentFor_s) : lag,
    acceptLoss_s: ({ forced }, expected_s) => {
      if (!forced) return 0;
      return expected_s.known ? Math.max(database.maxLoss_s, Math.ceil(expected_s.value)) : null;
    },
    findCrossRegionWrites: () => null,
    findMisnamed: (_, observed) => checkInstances(app, observed),
    planFailback: (facts) => planReplicaFailback(app, facts),
    describe: (task) => describeTasks(database)[task],
    findEarlyObstacle: () => 'RDS reboots the replica, and does not fence the old database',
    findEarlyRemedy: (page) => page,
    checkStandby: (observed) => checkStandby(app, observed),
  };
}

/** Users cannot write while the replica fetches what it lacks, so the failback waits for a small lag. */
export const SYNCED_WITHIN_S = 10;

const createSyncRules = ({ syncedFor_minutes }: Replica): SyncRules => ({
  for_minutes: syncedFor_minutes,
  goal: 'replicating',
  findSyncBlocker: ({ replica }, targetArn) =>
    replica && findSourceArn(replica.instance) !== undefined ? undefined : `${targetArn} is no read replica any more`,
  findLagReason: ({ replica, lag }) => {
    if (!lag.known || replica === undefined)
      return `its replication lag is not known${lag.known ? '' : ` (${lag.why})`}`;
    return findReplicationProblem(replica.instance, replica.lagPoints, SYNCED_WITHIN_S)?.says;
  },
});

function checkStandby(app: ReplicaApp, { lag, replica, status }: DatabaseObserved): readonly StepCheck[] {
  const { standby, maxLoss_s } = app.database;
  const [name, replication] = [`instance ${standby}`, `replication of ${standby}`];
  const fault = replica && findReplicaFault(app, replica.instance, undefined);
  if (replica === undefined || fault !== undefined) return [failedCheck(name, fault?.why ?? 'it does not exist')];
  const problem = findReplicationProblem(replica.instance, replica.lagPoints, maxLoss_s);
  const accepted = `${formatLag(lag)}; at most ${formatDuration(maxLoss_s)} of writes may be lost`;
  return [
    (isUnpromotable(status) ? failedCheck : status === 'available' ? passedCheck : warningCheck)(name, status),
    problem === undefined ? passedCheck(replication, accepted) : failedCheck(replication, problem.says),
  ];
}

function describeTasks({ recreate, syncedFor_minutes }: Replica): Readonly<Record<DatabaseTask, TaskWork>> {
  const work = (note: string, ...calls: readonly string[]): TaskWork => ({ calls, note });
  return {
    check: work('the state of the replica, and its lag'),
    rescue: 'RDS takes no snapshot of the old writer',
    sync: work(`replicating, with a small lag for ${formatCount(syncedFor_minutes, 'minute')}`),
    keep: 'home’s database is there',
    snapshot: work('a manual one, which stays until people delete it', 'rds:CreateDBSnapshot'),
    'clean-up': 'home has no old instance',
    delete: work('for good; people are asked about it once more, when the snapshot is there', 'rds:DeleteDBInstance'),
    create:
      typeof recreate === 'object'
        ? work(`${recreate.terraform.project} applies the infrastructure code`, 'codebuild:StartBuild')
        : recreate === 'by-hand'
          ? work('asks people to create home’s replica')
          : work('under the same name, as it was set up before', 'rds:CreateDBInstanceReadReplica'),
  };
}
