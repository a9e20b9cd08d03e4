import { expect, test } from 'vitest';
import { globalDatastoresCheck } from '../../../../core/readiness/checks/named-parts.ts';
import { getShop, HOME, STANDBY } from '../../fixture.ts';
import { runCheckWith } from '../world.ts';

test('warns of a cache that its Global Datastore lists, but not as associated', async () => {
  const Members = [
    { ReplicationGroupId: 'a', ReplicationGroupRegion: HOME, Status: 'associated' },
    { ReplicationGroupId: 'b', ReplicationGroupRegion: STANDBY, Status: 'disassociating' },
  ];
  const answers = { 'elasticache:DescribeGlobalReplicationGroups': { GlobalReplicationGroups: [{ Members }] } };
  const app = { ...getShop(), caches: [{ globalDatastore: 'sessions', home: 'a', standby: 'b' }] };
  expect(await runCheckWith(globalDatastoresCheck, answers, app)).toMatchObject([
    { verdict: 'pass' },
    { verdict: 'warn' },
  ]);
});
