import { afterEach, expect, test, vi } from 'vitest';
import { STANDARD_RETRY } from '../../../../lambdas/base/clients.ts';
import { createClusterSnapshotClient } from '../../../../lambdas/data/aurora-global/snapshots.ts';
import { answerInTurn, clientError, fakeAws, listInputs, serverError, timeoutError } from '../../aws.ts';

afterEach(() => vi.restoreAllMocks());

const RESCUE = 'rds:unplanned-global-failover-shop-use1-2026-11-21-02-10';
const client = () => createClusterSnapshotClient('us-east-1', { ...STANDARD_RETRY, account: undefined });
const shown = (id: string, more: object = {}) => ({ DBClusterSnapshotIdentifier: id, Status: 'available', ...more });

test('lists only Aurora’s failover snapshots and Muster’s copies, across all pages', async () => {
  const calls = fakeAws({
    DescribeDBClusterSnapshots: answerInTurn(
      {
        DBClusterSnapshots: [shown('rds:shop-use1-2026-11-21'), shown('by-hand'), shown('old-muster-rescue-x')],
        Marker: 'more',
      },
      { DBClusterSnapshots: [shown(RESCUE, { Status: undefined }), shown('muster-rescue-x')], Marker: '' },
    ),
  });
  const found = await client().list('shop-use1');
  expect(found.map(({ id, status }) => [id, status])).toEqual([
    [RESCUE, 'unknown'],
    ['muster-rescue-x', 'available'],
  ]);
  expect(listInputs(calls, 'DescribeDBClusterSnapshots').map((input) => input['Marker'])).toEqual([undefined, 'more']);
});

test('treats a missing snapshot list as empty and rethrows RDS errors', async () => {
  fakeAws({ DescribeDBClusterSnapshots: {} });
  expect(await client().list('shop-use1')).toEqual([]);
  for (const error of [clientError('AccessDenied'), serverError(), timeoutError()]) {
    fakeAws({ DescribeDBClusterSnapshots: error });
    await expect(client().list('shop-use1')).rejects.toBe(error);
    await expect(client().find('x')).rejects.toBe(error);
  }
});

test('returns undefined for a snapshot that does not exist', async () => {
  fakeAws({ DescribeDBClusterSnapshots: clientError('DBClusterSnapshotNotFoundFault') });
  expect(await client().find('x')).toBeUndefined();
});

test('a snapshot copy has the given name, and is tagged with its operation', async () => {
  const calls = fakeAws({ CopyDBClusterSnapshot: {} });
  await client().copy(RESCUE, 'muster-rescue-x', 'failback-shop-1');
  expect(listInputs(calls, 'CopyDBClusterSnapshot')).toEqual([
    {
      SourceDBClusterSnapshotIdentifier: RESCUE,
      TargetDBClusterSnapshotIdentifier: 'muster-rescue-x',
      CopyTags: true,
      Tags: [{ Key: 'muster:operation', Value: 'failback-shop-1' }],
    },
  ]);
});
