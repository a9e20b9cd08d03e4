import { ECSClient } from '@aws-sdk/client-ecs';
import { RDSClient } from '@aws-sdk/client-rds';
import { afterEach, expect, test, vi } from 'vitest';
import { addVariables, readProxyEndpoints } from '../../../../cli/discover/account/read-references.ts';
import { AccountReader } from '../../../../cli/discover/account/reader.ts';
import { cname, HOME } from '../../terraform-shapes.ts';
import { app, discover, endpoint } from '../accounts.ts';

afterEach(() => vi.restoreAllMocks());

test('an unreadable task definition costs only its own service the variables', async () => {
  const taskDefinition = { containerDefinitions: [{ environment: [{ name: 'DB', value: 'db.example:5432' }] }] };
  vi.spyOn(ECSClient.prototype, 'send')
    .mockRejectedValueOnce(new Error('no'))
    .mockImplementation(async () => ({ taskDefinition }));
  const service = { cluster: 'c', desired: 1, isDaemon: false, isBlueGreen: false, targetGroupArns: [] };
  const reader = new AccountReader();
  const services = ['a', 'b'].map((name) => ({ ...service, name, taskDefinition: name }));
  expect(await addVariables(services, HOME, reader)).toMatchObject([
    { variables: [] },
    { variables: [{ addresses: ['db.example'] }] },
  ]);
  expect(reader.failedReads).toMatchObject([{ resources: ['a'] }]);
});

test('a DNS name of a proxy’s additional endpoint is followed to the database', async () => {
  const send = vi.spyOn(RDSClient.prototype, 'send').mockImplementation(async () => ({
    DBProxyEndpoints: [{ DBProxyName: 'pool' }],
    Targets: [{ RdsResourceId: 'orders' }],
  }));
  const host = endpoint('read', HOME, 'endpoint.proxy-');
  const { home, records } = (await discover(...app({ DB: 'db.desk.example' }), cname('db.desk.example', host)))
    .inventory;
  expect(await readProxyEndpoints([home], records.items, new AccountReader())).toEqual([
    { host, region: HOME, databaseId: 'orders' },
  ]);
  expect(send.mock.calls.map(([{ input }]) => input)).toEqual([
    { DBProxyEndpointName: 'read' },
    { DBProxyName: 'pool' },
  ]);
});
