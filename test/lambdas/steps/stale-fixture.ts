import type { SnapshotObserved } from '../../../core/aws/snapshots.ts';
import type { StepId } from '../../../core/base/step-rules.ts';
import type { DatabaseDeletion, Rebuild } from '../../../core/data/rebuild.ts';
import type { ApprovalRound } from '../../../core/operation/folds/rounds.ts';
import type { Plan } from '../../../core/plan/plan.ts';
import type { ClusterDetails } from '../../../lambdas/data/database-client.ts';
import type { StepContext } from '../../../lambdas/runner/step.ts';
import * as core from '../../core/fixture.ts';
import { type FakeAwsAnswer, type FakeAwsCall, fakeAws } from '../aws.ts';
import { createMemoryLedger, ENVIRONMENT } from '../memory-ledger.ts';
import { FORCED_PROMOTE } from '../reconciler/operations.ts';
import { stepActing, stepDone } from './fixture.ts';

const { HOME, HOME_CLUSTER, OPERATION_ID: ID, STANDBY, STANDBY_CLUSTER, timeAt: later, eventAt: timed } = core;
export type Timed = ReturnType<typeof timed>;

const config = core.buildTestConfig();
const app = core.getShop(config);

export const SNAPSHOT_NAME = `muster-stale-shop-use1-${ID}`;
export const STALE = { arn: HOME_CLUSTER, id: 'cluster-OLD' };
export const SHAPE = { cluster: { Engine: 'aurora-postgresql' }, instances: [], left: [] };

export const STALE_CLUSTER: ClusterDetails = {
  ...STALE,
  status: 'available',
  memberOf: undefined,
  hasDeletionProtection: false,
  encrypted: true,
  instances: [{ id: 'shop-use1-1', status: 'available' }],
  shape: SHAPE,
};

export const SNAPSHOT: SnapshotObserved = {
  id: SNAPSHOT_NAME,
  arn: '',
  cluster: 'shop-use1',
  status: 'available',
  createdAt: later(600),
  clusterResourceId: STALE.id,
  encrypted: true,
  kmsKey: 'key-1',
  operation: ID,
};

export const KEPT = { snapshot: SNAPSHOT_NAME, at: later(600), since: later(-5), shape: SHAPE };
export const snapshotted = stepDone('snapshot-stale', 700, 'done', KEPT);

/** A data point without clients for each of so many minutes, newest first. */
export const listIdleMinutes = (length: number) =>
  Array.from({ length }, (_, minute) => ({ count: 0, age_s: 60 * (minute + 1) }));

export const planFailback = (rebuild: Rebuild = { stale: STALE }): Plan => ({
  ...FORCED_PROMOTE.plan,
  kind: 'failback',
  from: STANDBY,
  to: HOME,
  forced: false,
  database: {
    method: 'switchover',
    fallback: null,
    globalCluster: 'shop',
    targetArn: HOME_CLUSTER,
    writerArn: STANDBY_CLUSTER,
    callRegion: STANDBY,
    rebuild,
  },
});

/** People are asked about this deletion, and it is decided 100 s later if there is an outcome. */
export function askDeletion(
  deletion: DatabaseDeletion,
  decision?: NonNullable<ApprovalRound['decision']>['outcome'],
  { round = 2, at_s = 800 } = {},
): readonly Timed[] {
  const plan = planFailback({ stale: STALE, deletion });
  const question = {
    round,
    planHash: 'h',
    deadline: later(at_s + 900),
    why: '',
    nonce: 'n',
    plan,
    facts: FORCED_PROMOTE.facts,
  };
  const asked = timed({ type: 'approval-asked', by: 'step:delete-stale', data: question }, at_s);
  if (decision === undefined) return [asked];
  const data = { round, decision, by: ['bo', 'chen'], votes: { seq: 0, mac: '' } };
  return [asked, timed({ type: 'approval-decided', by: 'muster', data }, at_s + 100)];
}

export const retaken = (snapshot: string, seconds: number): Timed =>
  stepActing('delete-stale', { kind: 'take-snapshot', snapshot, cluster: HOME_CLUSTER }, seconds);

export const retried = (step: StepId, seconds: number): Timed =>
  timed({ type: 'step-resumed', by: 'bo', data: { step, choice: 'retry', by: 'bo' } }, seconds);

/** The context of a step of an approved failback, at second 3600. */
export function createFailbackContext(step: StepId, events: readonly Timed[] = [], plan = planFailback()): StepContext {
  const started = timed({ type: 'step-started', by: `step:${step}`, data: { step, region: HOME } }, 100);
  const operation = core.approvedOperation([started, ...events], { ...FORCED_PROMOTE, plan });
  return {
    config,
    app: { ...app, home: STANDBY, standby: HOME },
    configuredApp: app,
    operation,
    state: operation.steps.get(step),
    now_ms: Date.parse(later(3_600)),
    elapsed_s: 60,
    environment: ENVIRONMENT,
    ledger: createMemoryLedger({ now: () => later(3_600) }),
  };
}

/** Home has its old cluster and any snapshot that is asked for. The standby writes, on a newer engine version. */
export const fakeStaleHome = (answers: Readonly<Record<string, FakeAwsAnswer>> = {}): FakeAwsCall[] =>
  fakeAws({
    DescribeGlobalClusters: {},
    DescribeDBClusters: (_: never, { region }: FakeAwsCall) => ({
      DBClusters: [
        region === HOME
          ? { DBClusterArn: HOME_CLUSTER, DbClusterResourceId: STALE.id, Engine: 'as-now', EngineVersion: '16.4' }
          : { DBClusterArn: STANDBY_CLUSTER, EngineVersion: '16.6' },
      ],
    }),
    DescribeDBInstances: {},
    DescribeDBClusterSnapshots: (input: object) => ({
      DBClusterSnapshots: [{ ...input, StorageEncrypted: true, KmsKeyId: 'key-1' }],
    }),
    DescribeKey: { KeyMetadata: { KeyState: 'Disabled' } },
    DescribeDBEngineVersions: {},
    DescribeAccountAttributes: {},
    GetMetricData: {},
    CreateDBClusterSnapshot: {},
    ...answers,
  });
