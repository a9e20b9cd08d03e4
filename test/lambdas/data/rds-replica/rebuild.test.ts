import { expect, test } from 'vitest';
import type { ReplicaConfig } from '../../../../core/data/rds-replica/config.ts';
import { getBestEffortOptions } from '../../../../lambdas/base/client-options.ts';
import type { ClusterDetails } from '../../../../lambdas/data/database-client.ts';
import { createReplicaRebuildClient } from '../../../../lambdas/data/rds-replica/rebuild.ts';
import { getShop } from '../../../core/fixture.ts';

test('the printed deletion of a failed replica cannot hit a later instance of the same name', () => {
  const database = { kind: 'rds-replica', home: 'db', standby: 'db-replica' } as ReplicaConfig;
  const client = createReplicaRebuildClient(database, getShop(), getBestEffortOptions(getShop(), 3_000));
  const failed = { id: 'db-FAILED', status: 'failed' } as ClusterDetails;
  expect(client.planFollowerCreation({} as never, failed, undefined, '/dr failback')).toMatchObject({
    do: 'pause',
    why: expect.stringContaining('--db-instance-identifier db | grep db-FAILED && aws rds delete-db-instance'),
  });
});
