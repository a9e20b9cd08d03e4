import { afterEach, expect, test, vi } from 'vitest';
import { deleteAddedInstance } from '../../../lambdas/reconciler/added-instance.ts';
import { getShop } from '../../core/fixture.ts';
import { fakeAws } from '../aws.ts';

afterEach(() => vi.restoreAllMocks());

const ID = 'shop-usw2-muster';
const TagList = [{ Key: 'muster:operation', Value: 'promote-1' }];

test.each([
  ['that Muster created', { DBInstanceStatus: 'available', TagList }, 1, undefined],
  ['that never came up', { DBInstanceStatus: 'failed', TagList }, 1, undefined],
  ['that is still being created', { DBInstanceStatus: 'creating', TagList }, 0, 'deferred'],
  ['that is being deleted', { DBInstanceStatus: 'deleting', TagList }, 0, undefined],
  ['that people created', { DBInstanceStatus: 'available' }, 0, 'failing'],
  ['of another name', { DBInstanceIdentifier: 'shop-usw2-1', DBInstanceStatus: 'available', TagList }, 0, undefined],
])('a rollback decides whether to delete an instance %s', async (_, instance, deletions, code) => {
  const DeleteDBInstance = vi.fn(() => ({}));
  fakeAws({
    DescribeDBClusters: { DBClusters: [{ DBClusterArn: 'arn' }] },
    DescribeDBInstances: { DBInstances: [{ DBInstanceIdentifier: ID, ...instance }] },
    DeleteDBInstance,
  });
  expect((await deleteAddedInstance(getShop(), ID))?.code).toBe(code);
  expect(DeleteDBInstance).toHaveBeenCalledTimes(deletions);
});
