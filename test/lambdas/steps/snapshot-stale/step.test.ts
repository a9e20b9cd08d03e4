import { afterEach, expect, test, vi } from 'vitest';
import type { StepContext } from '../../../../lambdas/runner/step.ts';
import { type StaleClusterObservation, snapshotStale } from '../../../../lambdas/steps/snapshot-stale/step.ts';
import { readRecordedShape, readShapeToCreate, requireRebuildClient } from '../../../../lambdas/steps/stale-home.ts';
import { HOME, HOME_CLUSTER, OPERATION_ID, timeAt } from '../../../core/fixture.ts';
import { clientError, type FakeAwsCall } from '../../aws.ts';
import { createMemoryLedger } from '../../memory-ledger.ts';
import { stepDone } from '../fixture.ts';
import {
  createFailbackContext,
  fakeStaleHome,
  KEPT,
  planFailback,
  retried,
  SHAPE,
  SNAPSHOT,
  SNAPSHOT_NAME,
  STALE,
  STALE_CLUSTER,
} from '../stale-fixture.ts';

afterEach(() => vi.restoreAllMocks());

const FIRST_TRY = createFailbackContext('snapshot-stale');
const SECOND_TRY = createFailbackContext('snapshot-stale', [retried('snapshot-stale', 900)]);

type Change = Partial<StaleClusterObservation>;
const decide = (change: Change = {}, context: StepContext = FIRST_TRY) =>
  snapshotStale.decide(
    {
      homeCluster: STALE_CLUSTER,
      snapshot: SNAPSHOT,
      kmsKeyState: 'Enabled',
      staleHomeHistory: { copiedUntil: timeAt(-5), earlierSnapshot: undefined },
      ...change,
    },
    context,
  );

test.each([
  ['the first try', FIRST_TRY, SNAPSHOT_NAME],
  ['a Retry', SECOND_TRY, `${SNAPSHOT_NAME}-2`],
])('%s takes a snapshot under a name of its own', (_, context, name) => {
  expect(decide({ snapshot: undefined }, context)).toEqual({
    do: 'change',
    changes: [{ action: name, act: { kind: 'take-snapshot', snapshot: name, cluster: HOME_CLUSTER } }],
  });
});

test('takes the snapshot in the home region and tags it with the operation ID', async () => {
  const calls = fakeStaleHome();
  await snapshotStale.perform(SNAPSHOT_NAME, FIRST_TRY);
  const Tags = [{ Key: 'muster:operation', Value: OPERATION_ID }];
  const input = { DBClusterIdentifier: 'shop-use1', DBClusterSnapshotIdentifier: SNAPSHOT_NAME, Tags };
  expect(calls).toEqual([{ name: 'CreateDBClusterSnapshot', region: HOME, input }]);
});

test.each<[string, Change]>([
  ['with an enabled key', {}],
  [
    'of a cluster without encryption',
    {
      homeCluster: { ...STALE_CLUSTER, encrypted: false },
      snapshot: { ...SNAPSHOT, encrypted: false },
      kmsKeyState: undefined,
    },
  ],
])('snapshot-stale finishes by recording an available snapshot %s', (_, change) => {
  const detail = `${SNAPSHOT_NAME} is kept in ${HOME}`;
  expect(decide(change)).toEqual({ do: 'done', outcome: 'done', detail, data: KEPT });
});

test.each<[string, Change, string]>([
  [
    'waits for a busy cluster',
    { snapshot: undefined, homeCluster: { ...STALE_CLUSTER, status: 'backing-up' } },
    'backing-up',
  ],
  ['waits for the snapshot', { snapshot: { ...SNAPSHOT, status: 'creating' } }, 'is creating'],
])('snapshot-stale %s', (_, change, why) => {
  expect(decide(change)).toMatchObject({ do: 'wait', why: expect.stringContaining(why) });
});

test.each<[string, Change, RegExp]>([
  ['the cluster is gone', { homeCluster: undefined }, /not there any more.*\/dr failback shop/],
  [
    'the cluster is a new one',
    { homeCluster: { ...STALE_CLUSTER, id: 'cluster-NEW' }, snapshot: undefined },
    /created again/,
  ],
  ['the cluster could not be recreated', { rebuildBlocker: 'no such class', snapshot: undefined }, /no such class/],
  [
    'an obstacle to recreating the cluster appears after the snapshot',
    { rebuildBlocker: 'no such class' },
    /no such class/,
  ],
  ['the snapshot failed', { snapshot: { ...SNAPSHOT, status: 'failed' } }, /is failed/],
  ['the snapshot is of another cluster', { snapshot: { ...SNAPSHOT, clusterResourceId: 'x' } }, /another database/],
  ['the snapshot is of another operation', { snapshot: { ...SNAPSHOT, operation: 'x' } }, /not made by this/],
  ['the snapshot lost its encryption', { snapshot: { ...SNAPSHOT, encrypted: false } }, /not encrypted/],
  ['the key is disabled', { kmsKeyState: 'Disabled' }, /key-1 .* is Disabled: it could not be restored/],
  ['the key is not seen', { kmsKeyState: undefined }, /is unknown: it could not be restored/],
])('snapshot-stale pauses if %s', (_, change, why) => {
  expect(decide(change)).toMatchObject({ do: 'pause', why: expect.stringMatching(why) });
});

test.each([
  ['adopts the snapshot of an earlier failback', KEPT, 'adopted', KEPT],
  ['claims no snapshot if none was kept', undefined, 'not-needed', { snapshot: null, at: null, shape: null }],
])('without an old cluster, snapshot-stale %s', (_, keptSnapshot, outcome, data) => {
  const context = createFailbackContext('snapshot-stale', [], planFailback({ stale: null }));
  const change = {
    homeCluster: undefined,
    snapshot: undefined,
    staleHomeHistory: { copiedUntil: null, earlierSnapshot: keptSnapshot },
  };
  expect(decide(change, context)).toMatchObject({ do: 'done', outcome, data });
});

test.each([
  ['creating', { do: 'wait' }],
  ['available', { data: { snapshot: 'final', at: timeAt(900), replaces: SNAPSHOT_NAME } }],
  ['failed', { data: KEPT }],
])('after an abort during the deletion, the next operation finds the final snapshot %s', (status, decision) => {
  const context = createFailbackContext('snapshot-stale', [], planFailback({ stale: null }));
  const change = {
    homeCluster: undefined,
    staleHomeHistory: { copiedUntil: null, earlierSnapshot: KEPT },
    earlierFinalSnapshot: { ...SNAPSHOT, id: 'final', status, createdAt: timeAt(900) },
  };
  expect(decide(change, context)).toMatchObject(decision);
});

test.each([
  [98, undefined],
  [99, expect.stringContaining('has room for 1, and the deletion needs 2')],
])('asks for room for both snapshots before it takes the first: %i of 100 are used', async (Used, blocker) => {
  fakeStaleHome({
    DescribeDBClusterSnapshots: {},
    DescribeAccountAttributes: { AccountQuotas: [{ AccountQuotaName: 'ManualClusterSnapshots', Used, Max: 100 }] },
  });
  const database = { ...FIRST_TRY.configuredApp.database, recreate: 'by-hand' };
  const configuredApp = { ...FIRST_TRY.configuredApp, database } as typeof FIRST_TRY.configuredApp;

  expect((await snapshotStale.observe({ ...FIRST_TRY, configuredApp })).rebuildBlocker).toEqual(blocker);
});

test('retries a refused snapshot only when the snapshot already exists', () => {
  const handle = (code: string) =>
    snapshotStale.handleRefusal?.(SNAPSHOT_NAME, { kind: 'refused', code, text: code }, FIRST_TRY)?.do;
  expect(['DBClusterSnapshotAlreadyExistsFault', 'SnapshotQuotaExceeded'].map(handle)).toEqual(['retry', undefined]);
});

test('reads the current attempt’s snapshot, its KMS key and any obstacle to rebuilding', async () => {
  fakeStaleHome();
  expect(await snapshotStale.observe(SECOND_TRY)).toMatchObject({
    homeCluster: STALE,
    snapshot: { id: `${SNAPSHOT_NAME}-2` },
    kmsKeyState: 'Disabled',
    rebuildBlocker: expect.stringContaining(`${HOME} does not have as-now 16.6`),
  });
});

test('reports no home cluster when RDS returns DBClusterNotFoundFault', async () => {
  fakeStaleHome({
    DescribeDBClusters: (_: never, { region }: FakeAwsCall) =>
      region === HOME ? clientError('DBClusterNotFoundFault') : { DBClusters: [{ DBClusterArn: 'writer' }] },
  });
  expect(await snapshotStale.observe(FIRST_TRY)).toMatchObject({ homeCluster: undefined, rebuildBlocker: undefined });
});

test('reads the most recently recorded cluster settings', async () => {
  const ledger = createMemoryLedger({ now: () => timeAt(0) });
  expect(await readRecordedShape({ ...FIRST_TRY, ledger })).toBeUndefined();
  for (const shape of [{ ...SHAPE, left: ['older'] }, SHAPE])
    ledger.put(ledger.shape('shop'), { type: 'database-shaped', by: 'muster:reconciler', data: { shape } });
  expect(await readRecordedShape({ ...FIRST_TRY, ledger })).toEqual(SHAPE);
});

const WITH_INSTANCE = { ...SHAPE, instances: [{ DBInstanceIdentifier: 'shop-use1-1' }] };

const instance = (DBInstanceIdentifier: string, DBInstanceClass = 'old') => ({ DBInstanceIdentifier, DBInstanceClass });

test.each([
  ['its instances are gone', [], [instance('a'), instance('b')]],
  ['one is left, and people have changed it', [instance('b', 'new')], [instance('b', 'new'), instance('a')]],
  ['people have created another', [instance('c', 'new')], [instance('c', 'new')]],
])('recovers a cluster’s settings from before an unfinished deletion when %s', (_, present, instances) => {
  const before = {
    cluster: { Port: 1, DeletionProtection: true },
    instances: [instance('a'), instance('b')],
    left: ['scaling'],
  };
  const shape = { cluster: { Port: 2, DeletionProtection: false }, instances: present, left: [] };
  const staleHomeHistory = { copiedUntil: null, earlierSnapshot: KEPT, shapeBeforeDeletion: before };
  expect(decide({ homeCluster: { ...STALE_CLUSTER, shape }, staleHomeHistory })).toMatchObject({
    data: {
      snapshot: SNAPSHOT_NAME,
      shape: { cluster: { Port: 2, DeletionProtection: true }, instances, left: ['scaling'] },
    },
  });
});

const HOURLY = {
  cluster: { Engine: 'older', DeletionProtection: true },
  instances: [{ DBInstanceIdentifier: 'recorded' }],
  left: [],
};

test.each([
  ['as it was at its snapshot', WITH_INSTANCE, WITH_INSTANCE],
  [
    'with the recorded instances and protection if it had no instance left',
    SHAPE,
    { ...HOURLY, cluster: { ...SHAPE.cluster, DeletionProtection: true } },
  ],
  ['as recorded if it was gone', null, HOURLY],
])('the cluster is created again %s', async (_, shape, expected) => {
  const context = createFailbackContext('recreate-home', [stepDone('snapshot-stale', 700, 'done', { ...KEPT, shape })]);
  const ledger = createMemoryLedger({ now: () => timeAt(0) });
  ledger.put(ledger.shape('shop'), { type: 'database-shaped', by: 'muster:reconciler', data: { shape: HOURLY } });
  expect(await readShapeToCreate({ ...context, ledger })).toEqual(expected);
});

test('recreating a cluster pauses when none of its instances were recorded', () => {
  const home = { ...STALE_CLUSTER, memberOf: 'shop', instances: [] };
  const database = { globalCluster: 'shop' } as never;
  expect(requireRebuildClient(FIRST_TRY).planFollowerCreation(database, home, SHAPE, 'shop')).toMatchObject({
    do: 'pause',
    why: expect.stringContaining('no record of the instances of shop-use1'),
  });
});
