import { expect, test } from 'vitest';
import type { ReadinessCheckId } from '../../../core/base/readiness-ids.ts';
import { getReadinessCheck } from '../../../core/readiness/checks.ts';
import { HEALTHY_ANSWERS } from './healthy.ts';
import { joined } from './needed-rows.ts';
import { runCheckWith, verdicts } from './world.ts';

test('the address range check passes for non-overlapping networks joined by transit gateways', async () => {
  const apart = joined(['10.0.0.0/16'], '10.1.0.0/16');
  expect(await verdicts(getReadinessCheck('address-ranges'), { ...HEALTHY_ANSWERS, ...apart })).toEqual(['pass']);
});

test.each(['queues', 'user-pools', 'database-proxies', 'caches'] as const)(
  'the check %s does not apply if the application’s tasks name no such resource',
  async (id) => {
    const plain = { taskDefinition: { containerDefinitions: [{ name: 'web', image: 'web:1' }] } };
    expect(
      await verdicts(getReadinessCheck(id), {
        'ecs:DescribeServices': HEALTHY_ANSWERS['ecs:DescribeServices'] ?? {},
        'ecs:DescribeTaskDefinition': plain,
      }),
    ).toEqual([]);
  },
);

test.each<[ReadinessCheckId, object]>([
  [
    'tables',
    {
      'dynamodb:DescribeTable': {
        Table: { TableStatus: 'UPDATING', Replicas: [{ RegionName: 'us-east-1', ReplicaStatus: 'UPDATING' }] },
      },
    },
  ],
  ['database-proxies', { 'rds:DescribeDBProxies': { DBProxies: [{ Status: 'modifying' }] } }],
  [
    'kms-keys',
    {
      'rds:DescribeDBClusters': {
        DBClusters: [{ DBClusterIdentifier: 'shop', EngineVersion: '16.6', StorageEncrypted: true, KmsKeyId: 'key-1' }],
      },
      'kms:DescribeKey': { KeyMetadata: { KeyState: 'Updating', KeyManager: 'CUSTOMER' } },
    },
  ],
])('the check %s passes for a resource that is being updated', async (id, answers) => {
  expect(
    new Set(
      (await runCheckWith(getReadinessCheck(id), { ...HEALTHY_ANSWERS, ...answers })).map(({ verdict }) => verdict),
    ),
  ).toEqual(new Set(['pass']));
});
