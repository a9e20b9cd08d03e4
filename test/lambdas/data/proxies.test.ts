import { afterEach, expect, test, vi } from 'vitest';
import { getClientOptions } from '../../../lambdas/base/client-options.ts';
import { STANDARD_RETRY } from '../../../lambdas/base/clients.ts';
import { createProxyClient } from '../../../lambdas/data/proxies.ts';
import { getShop } from '../../core/fixture.ts';
import { answerInTurn, clientError, type FakeAwsAnswer, fakeAws, listInputs, timeoutError } from '../aws.ts';

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

const createClient = (app = getShop()) => createProxyClient(app, app.home, getClientOptions(app, STANDARD_RETRY));
const CLUSTER = { Type: 'TRACKED_CLUSTER', RdsResourceId: 'shop-use1' };
const instance = (Role: string, State: string, Reason?: string): object => ({
  Type: 'RDS_INSTANCE',
  RdsResourceId: 'shop-use1',
  Role,
  TargetHealth: { State, Reason },
});
const READER = instance('READ_ONLY', 'AVAILABLE');

test.each<[string, FakeAwsAnswer, object]>([
  ['is empty', { Targets: [] }, { leadsTo: 'nothing' }],
  ['has lost its target', clientError('DBProxyTargetNotFoundFault'), { leadsTo: 'nothing' }],
  ['is gone', clientError('DBProxyNotFoundFault'), { leadsTo: 'gone' }],
  ['leads to another cluster', { Targets: [{ ...CLUSTER, RdsResourceId: 'wiki' }] }, { leadsTo: 'elsewhere' }],
  ['leads to an instance with the cluster’s name', { Targets: [READER] }, { leadsTo: 'elsewhere' }],
  ['shows no instance yet', { Targets: [CLUSTER] }, { leadsTo: 'database', health: 'REGISTERING' }],
  ['reaches a secondary', { Targets: [CLUSTER, READER] }, { leadsTo: 'database', health: 'AVAILABLE' }],
  [
    'reaches only a reader',
    { Targets: [CLUSTER, READER, instance('READ_WRITE', 'UNAVAILABLE', 'AUTH_FAILURE')] },
    { health: 'AUTH_FAILURE' },
  ],
  [
    'has its targets on two pages',
    answerInTurn({ Targets: [CLUSTER], Marker: 'next' }, { Targets: [READER] }),
    { leadsTo: 'database', health: 'AVAILABLE' },
  ],
])('observes a proxy that %s', async (_, DescribeDBProxyTargets, expected) => {
  fakeAws({ DescribeDBProxyTargets });
  expect(await createClient().observe('pool')).toMatchObject(expected);
});

test('a proxy that does not answer is not taken for an empty one', async () => {
  fakeAws({ DescribeDBProxyTargets: timeoutError() });
  await expect(createClient().observe('pool')).rejects.toThrow('no answer');
});

test('lists the database’s proxies on every page, and leaves out those that come or go', async () => {
  const describe = (DBProxyName: string, Status = 'available'): object => ({ DBProxyName, Status });
  const calls = fakeAws({
    DescribeDBProxies: answerInTurn(
      { DBProxies: [describe('spare'), describe('new', 'creating'), describe('old', 'deleting')], Marker: 'next' },
      { DBProxies: [describe('pool')] },
    ),
    DescribeDBProxyTargets: ({ DBProxyName }: { DBProxyName: string }) => ({
      Targets: DBProxyName === 'spare' ? [] : [CLUSTER],
    }),
  });
  expect(await createClient().list()).toEqual(['pool']);
  expect(listInputs(calls, 'DescribeDBProxies')).toEqual([{}, { Marker: 'next' }]);
});

test('five applications share one reading of 100 proxies, which keeps to ten calls a second', async () => {
  vi.useFakeTimers({ toFake: ['Date', 'setTimeout', 'clearTimeout'] });
  const DBProxies = Array.from({ length: 100 }, (_, index) => ({ DBProxyName: `pool-${index}`, Status: 'available' }));
  const calls = fakeAws({
    DescribeDBProxies: { DBProxies },
    DescribeDBProxyTargets: ({ DBProxyName }: { DBProxyName: string }) => ({
      Targets: DBProxyName === 'pool-99' ? [CLUSTER] : [],
    }),
  });
  const app = { ...getShop(), account: { id: '222233334444' } } as ReturnType<typeof getShop>;
  const client = createProxyClient(app, app.home, getClientOptions(getShop(), STANDARD_RETRY));
  const lists = Promise.all(Array.from({ length: 5 }, () => client.list()));

  await vi.advanceTimersByTimeAsync(1_000);
  expect(listInputs(calls, 'DescribeDBProxyTargets').length).toBeLessThanOrEqual(31);
  await vi.advanceTimersByTimeAsync(8_000);
  expect(await lists).toEqual(Array(5).fill(['pool-99']));
  expect(listInputs(calls, 'DescribeDBProxyTargets')).toHaveLength(100);
});
