import { expect, test } from 'vitest';
import type { ApplicationConfig } from '../../../../../core/base/config/schema.ts';
import { engineCheck } from '../../../../../core/data/aurora-global/checks/engine.ts';
import { getShop } from '../../../fixture.ts';
import { fakeAnswers, NOW } from '../../../readiness/world.ts';

const WITH_GROUP = { addInstance: { class: 'db.r6g.large', parameterGroup: 'shop' } };

test.each([
  ['docdb', WITH_GROUP, {}, ['no-instance-group']],
  ['docdb', { addInstance: { class: 'db.r6g.large' } }, {}, []],
  ['docdb', {}, { Port: 27018 }, ['scheduled shop']],
  ['docdb', {}, { PendingCloudwatchLogsExports: { LogTypesToEnable: [] } }, []],
  ['aurora-postgresql', { ...WITH_GROUP, writesThrough: 'global' }, { Port: 5433 }, []],
])('%s with %j and the pending values %j fails %j', async (Engine, settings, PendingModifiedValues, ids) => {
  const database = { ...getShop().database, writesThrough: 'cluster', ...settings };
  const app = { ...getShop(), database } as ApplicationConfig;
  const cluster = { DBClusterIdentifier: 'shop', Engine, EngineVersion: '5.0.0', PendingModifiedValues };
  const read = fakeAnswers({ 'rds:DescribeDBClusters': { DBClusters: [cluster] } });

  const outcomes = await engineCheck.run({ appName: 'shop', app, fleet: {}, read, now: NOW });

  expect(outcomes).toEqual(ids.map((id) => expect.objectContaining({ verdict: 'fail', id })));
});
