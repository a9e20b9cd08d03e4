import { afterEach, expect, test, vi } from 'vitest';
import { recordDatabaseSetup } from '../../../lambdas/reconciler/record-database-setup.ts';
import { withoutDeletion } from '../../../sandbox/world/modes.ts';
import { type FakeAwsAnswer, fakeAws, timeoutError } from '../aws.ts';
import { operationEnded } from './operations.ts';
import { setUpReconciler, type TimedEvent } from './set-up-reconciler.ts';

afterEach(() => vi.restoreAllMocks());

const AT_MINUTE = Date.parse('2026-11-21T04:55:10Z');
const cluster = (Status: string, more: object = {}): FakeAwsAnswer => ({
  DBClusters: [
    { DBClusterIdentifier: 'shop-use1', DBClusterArn: 'arn:aws:rds:us-east-1:1:cluster:shop-use1', Status, ...more },
  ],
});
const INSTANCES = {
  DBInstances: [{ DBInstanceIdentifier: 'shop-a', DBInstanceStatus: 'available', DBInstanceClass: 'db.r6g.large' }],
};

/** What the ledger has of home's database after one look a database. */
async function recorded(
  databases: readonly (readonly [cluster: FakeAwsAnswer, instances: object])[],
  {
    events = [operationEnded('declined', 400)],
    now_ms = AT_MINUTE,
    mayDelete = true,
  }: { events?: readonly TimedEvent[]; now_ms?: number; mayDelete?: boolean } = {},
) {
  const { world, watch, ledger } = await setUpReconciler(events, 500, []);
  for (const [DescribeDBClusters, DescribeDBInstances] of databases) {
    fakeAws({ DescribeDBClusters, DescribeDBInstances });
    await recordDatabaseSetup(
      { ...watch, app: mayDelete ? watch.app : withoutDeletion(watch.app) },
      { ...world, now_ms },
    );
    vi.restoreAllMocks();
  }
  return ledger.streams.get(ledger.shape('shop')) ?? [];
}

test('records the home database’s settings hourly when they have changed', async () => {
  const normal = [cluster('available'), INSTANCES] as const;
  expect(await recorded([normal], { now_ms: AT_MINUTE + 60_000 })).toEqual([]);
  expect(await recorded([normal, normal])).toHaveLength(1);
  expect(await recorded([normal, [cluster('available', { BackupRetentionPeriod: 9 }), INSTANCES]])).toHaveLength(2);
});

test.each<[string, FakeAwsAnswer, object]>([
  ['is being deleted', cluster('deleting'), INSTANCES],
  ['has no instance yet', cluster('available'), { DBInstances: [] }],
  ['does not answer', timeoutError(), INSTANCES],
])('does not record the settings of a database that %s', async (_, DescribeDBClusters, instances) => {
  expect(await recorded([[DescribeDBClusters, instances]])).toEqual([]);
});

test('does not record the database’s settings while an operation is running', async () => {
  expect(await recorded([[cluster('available'), INSTANCES]], { events: [] })).toEqual([]);
});

test('does not record that people turned off the deletion protection of an old database', async () => {
  const looks = [true, false].map(
    (DeletionProtection) => [cluster('available', { DeletionProtection }), INSTANCES] as const,
  );
  const events = [operationEnded('succeeded', 400)];
  expect(await recorded(looks)).toHaveLength(2);
  expect(await recorded(looks, { events })).toHaveLength(1);
  expect(await recorded(looks, { events, mayDelete: false })).toHaveLength(1);
});
