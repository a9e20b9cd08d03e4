import * as v from 'valibot';
import { hasLessMemory } from '../../aws/instance-sizes.ts';
import { type RdsInstance, RdsInstanceSchema } from '../../aws/rds-instance.ts';
import type { MetricPoint } from '../../aws/stores.ts';
import { known, unknown } from '../../base/observed.ts';
import { RESTART_CAUTION } from '../../base/printed-commands.ts';
import type { Side } from '../../base/side.ts';
import {
  addPlace,
  type CheckContext,
  type CheckOutcome,
  fail,
  ignoreAbsent,
  pass,
  type ReadinessCheck,
  skip,
  warn,
} from '../../checks/check.ts';
import { readPair } from '../../checks/comparison.ts';
import { formatFindingId } from '../../checks/finding-ids.ts';
import { firstItemSchema } from '../../checks/response-schemas.ts';
import { formatDatabaseLabel } from '../database-label.ts';
import { reportDispute } from '../dispute-finding.ts';
import { findDatabaseFailure, formatDatabaseRepair } from '../failed-database.ts';
import { checkHomeSize } from '../home-size.ts';
import { createHomeSignInCheck } from '../iam-sign-in.ts';
import { describeManagedPassword } from '../managed-password.ts';
import { findNewestData, formatRemoveSuccessorTagCommand } from '../newest-data.ts';
import { isInstanceArnOfSide, type ReplicaApp, reverseReplicaApp } from './config.ts';
import {
  findReplicationSourceArn,
  findSuccessorArn,
  findUnsupportedReplicaSetup,
  isStillFollowing,
  toClusterObserved,
  toMembership,
} from './instance.ts';
import { findReplicationProblem } from './lag.ts';
import { readReplicaSettings } from './read-settings.ts';
import { formatRebuildAdvice } from './rebuild-advice.ts';

const readInstance = ({ read }: CheckContext, app: ReplicaApp, side: Side) =>
  read({
    action: 'rds:DescribeDBInstances',
    region: app[side],
    input: { DBInstanceIdentifier: app.database[side] },
    schema: firstItemSchema('DBInstances', RdsInstanceSchema),
    ifMissing: {
      what: `there is no DB instance ${app.database[side]} in ${app[side]}`,
      fix: 'fix database in muster.yaml, or create the replica. A Multi-AZ DB cluster is not supported',
    },
  });

export async function isStandbyInstanceWriter(context: CheckContext): Promise<boolean> {
  const { database } = context.app;
  if (database.kind !== 'rds-replica') return false;
  return findReplicationSourceArn(await readInstance(context, { ...context.app, database }, 'standby')) === undefined;
}

const LagResultSchema = v.object({
  Values: v.optional(v.array(v.number()), []),
  Timestamps: v.optional(v.array(v.date()), []),
});

async function readLagPoints(
  { read, now }: CheckContext,
  app: ReplicaApp,
  side: Side,
): Promise<readonly MetricPoint[]> {
  const now_ms = Date.parse(now);
  const Dimensions = [{ Name: 'DBInstanceIdentifier', Value: app.database[side].toLowerCase() }];
  const MetricStat = {
    Metric: { Namespace: 'AWS/RDS', MetricName: 'ReplicaLag', Dimensions },
    Period: 60,
    Stat: 'Maximum',
  };
  const timeRange = {
    StartTime: new Date(now_ms - 600_000),
    EndTime: new Date(now_ms),
    ScanBy: 'TimestampDescending',
  };
  const { Values, Timestamps } = await read({
    action: 'cloudwatch:GetMetricData',
    region: app[side],
    input: { ...timeRange, MetricDataQueries: [{ Id: 'lag', MetricStat }] },
    schema: firstItemSchema('MetricDataResults', LagResultSchema),
  });
  return Values.map((value, index) => ({ value, age_s: (now_ms - (Timestamps[index]?.getTime() ?? 0)) / 1000 }));
}

/** Warns if an unfinished move has left the stale tag on the writer, which is on `app`'s standby side. */
const warnOfStaleTag = (app: ReplicaApp, writer: RdsInstance | undefined, replica: RdsInstance | undefined) =>
  writer && replica && findSuccessorArn(app, writer) !== undefined && isStillFollowing(replica)
    ? [
        warn(
          'tagged-as-stale',
          `${app.database.standby} is the writer, but an unfinished move has tagged it as stale. If ${app.database.home} stops being its replica, Muster believes the tag`,
          `${formatRemoveSuccessorTagCommand(writer.DBInstanceArn)} # only while it is still the writer`,
        ),
      ]
    : [];

function warnOfManagedPassword(
  app: ReplicaApp,
  side: Side,
  instance: RdsInstance | undefined,
): readonly CheckOutcome[] {
  if (instance?.MasterUserSecret === undefined) return [];
  const { why, next } = describeManagedPassword({ type: 'instance', region: app[side], name: app.database[side] });
  return [addPlace({ side }, warn(`managed-password ${side}`, `a failback would stop: ${why}`, next))];
}

/**
 * Checks a standby instance that is not a replica. That is expected after a promote, when it is the writer. Doctor has
 * no ledger, so it infers a promote from the replication source or stale tag of home's instance.
 */
function checkNonReplicaStandby(
  app: ReplicaApp,
  { appName, isIntendedInStandby, lastWriter }: CheckContext,
  instance: RdsInstance,
  homeInstance: RdsInstance | undefined,
): CheckOutcome {
  const { home, standby } = app.database;
  const database = known({
    ...toMembership(app, instance),
    standbyCluster: known(toClusterObserved(app, instance)),
    homeCluster: homeInstance
      ? known(toClusterObserved(reverseReplicaApp(app), homeInstance))
      : unknown('it is gone', 'DBInstanceNotFound'),
  });
  const newest = findNewestData(app, { database, lastWriter });
  if (newest.holder === 'disputed') return reportDispute(appName, app, newest.why);
  if (isIntendedInStandby && newest.holder !== 'home') return pass(`${standby} is the writer`);
  const homeUpstreamArn =
    homeInstance && (findReplicationSourceArn(homeInstance) ?? findSuccessorArn(reverseReplicaApp(app), homeInstance));
  if (
    isIntendedInStandby === undefined &&
    homeUpstreamArn !== undefined &&
    isInstanceArnOfSide(app, 'standby', homeUpstreamArn)
  )
    return warn(
      formatFindingId({ kind: 'away' }),
      `the writer is ${standby} in ${app.standby}`,
      'nothing, if it was moved on purpose',
    );
  const cause = 'it is no read replica';
  const isStale = newest.proof === 'tag';
  // While home's database is down, a stale one may be the last copy.
  const isDisposable = isStale && isIntendedInStandby === false && homeInstance?.DBInstanceStatus === 'available';
  const doubt = isStale ? 'a failback has tagged it as stale' : 'after a promote it is the writer, and must stay';
  const advice = isDisposable
    ? 'it is stale since the failback, so'
    : `see /dr status first: ${doubt}. Only if users write in ${app.home},`;
  const fix = `${advice} replace it ${formatRebuildAdvice(app.database, '/dr reprotect')}`;
  return fail(cause, `${formatDatabaseLabel(app, 'standby')} does not follow ${home}: ${cause}`, fix);
}

const READ_REPLICA_CHECK: ReadinessCheck = {
  id: 'read-replica',
  title: 'The read replica',
  why: 'A promote loses every write that the replica lacks, and the replica gets all of production’s queries.',
  run: async (context) => {
    const { database } = context.app;
    if (database.kind !== 'rds-replica') return [];

    const app = { ...context.app, database };
    const [standby, home] = await Promise.all([
      readInstance(context, app, 'standby'),
      context.isIntendedInStandby
        ? ignoreAbsent(readInstance(context, app, 'home'))
        : readInstance(context, app, 'home'),
    ]);
    const unsupported = findUnsupportedReplicaSetup(app, standby, home);
    if (unsupported !== undefined) return [fail('unsupported', unsupported.why, unsupported.next)];

    const warnings = [
      ...warnOfManagedPassword(app, 'home', home),
      ...warnOfManagedPassword(app, 'standby', standby),
      ...warnOfStaleTag(app, standby, home),
      ...warnOfStaleTag(reverseReplicaApp(app), home, standby),
    ];

    if (findReplicationSourceArn(standby) === undefined)
      return [checkNonReplicaStandby(app, context, standby, home), skip('smaller '), ...warnings];
    const failure = findDatabaseFailure(toClusterObserved(app, standby));
    const part = { kind: 'database instance', name: database.standby } as const;
    const repair = formatDatabaseRepair(app.standby, standby.DBInstanceStatus, part);
    if (failure !== undefined)
      return [
        addPlace({ side: 'standby' }, fail(`failed ${database.standby}`, failure, repair)),
        skip('smaller '),
        ...warnings,
      ];

    const problem = findReplicationProblem(standby, await readLagPoints(context, app, 'standby'), database.maxLoss_s);
    const instanceArgs = `--region ${app.standby} --db-instance-identifier ${database.standby}`;
    const fix = `see why with aws rds describe-db-instances ${instanceArgs}. To replace it: docs/on-call/troubleshooting.md, section "A stale standby"`;
    const [homeClass = '', standbyClass = ''] = [home?.DBInstanceClass, standby.DBInstanceClass];
    const resizeCommand = `aws rds modify-db-instance ${instanceArgs} --db-instance-class ${homeClass} # ${RESTART_CAUTION}`;
    return [
      problem === undefined
        ? pass(`${database.standby} follows ${database.home}: ${standby.Engine} ${standby.EngineVersion}`)
        : fail(
            problem.cause,
            `${formatDatabaseLabel(app, 'standby')} does not follow ${database.home}: ${problem.cause}`,
            fix,
          ),
      ...(hasLessMemory({ class: standbyClass }, { class: homeClass }) !== true
        ? []
        : [
            warn(
              `smaller ${standbyClass} ${homeClass}`,
              `${database.standby} is a ${standbyClass}, and home has a ${homeClass}`,
              resizeCommand,
            ),
          ]),
      ...warnings,
    ];
  },
};

export const REPLICA_CHECKS: readonly ReadinessCheck[] = [READ_REPLICA_CHECK];

/** The checks before a failback. Its plan itself evaluates which instance follows which. */
export const REPLICA_HOME_CHECKS: readonly ReadinessCheck[] = [
  {
    ...READ_REPLICA_CHECK,
    run: async (context) => {
      const { database } = context.app;
      if (database.kind !== 'rds-replica') return [];
      const app = { ...context.app, database };
      const { home, standby } = await readPair((side) => ignoreAbsent(readInstance(context, app, side)));
      const isHomeReplica = home !== undefined && findReplicationSourceArn(home) !== undefined;
      return [
        checkHomeSize({ class: home?.DBInstanceClass ?? '' }, { class: standby?.DBInstanceClass ?? '' }),
        ...(isHomeReplica ? [] : warnOfManagedPassword(app, 'standby', standby)),
      ];
    },
  },
  createHomeSignInCheck(async (context, side) => {
    const { database } = context.app;
    return database.kind === 'rds-replica' ? readReplicaSettings(database, context, side) : undefined;
  }),
];
