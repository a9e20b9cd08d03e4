import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { buildTestConfig, timeAt } from '../../core/fixture.ts';
import { fakeAws, listInputs, serverError } from '../aws.ts';
import { fakeNetwork, stubNetwork } from '../web.ts';

vi.hoisted(() => Object.assign(globalThis, { MUSTER_CONFIG: {} }));
Object.assign(globalThis, { MUSTER_CONFIG: buildTestConfig() });
const handlers = {
  reconciler: (await import('../../../lambdas/functions/reconciler.ts')).handler,
  watch: (await import('../../../lambdas/functions/watch.ts')).handler,
};

const ENV = {
  AWS_REGION: 'us-west-2',
  MUSTER_TABLE: 'muster-ledger',
  MUSTER_MAC_KEY_ID: 'k',
  MUSTER_SIGNING_SECRET_ID: 's',
  MUSTER_BOT_TOKEN_ID: 'b',
  MUSTER_SELF_TEST_KEY_ID: 't',
  MUSTER_MACHINES: 'arn:aws:states:us-west-2:1:stateMachine:muster',
  MUSTER_ARCHIVE_BUCKET: 'archive',
  MUSTER_ACCOUNT: '111122223333',
};

beforeEach(() => {
  for (const [name, value] of Object.entries(ENV)) vi.stubEnv(name, value);
  fakeNetwork.resolve = (_, name) => [name.includes('usw2') ? '203.0.113.1' : '192.0.2.1'];
  stubNetwork();
});
afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

test('the reconciler sends no heartbeat without its ledger', async () => {
  const calls = fakeAws({ Query: serverError(), BatchGetItem: serverError() });
  await expect(handlers.reconciler()).rejects.toThrow(AggregateError);
  expect(listInputs(calls, 'PutMetricData')).toEqual([]);
});

test('the watch leaves the check without its lease to the scheduled run', async () => {
  vi.stubEnv('MUSTER_LEASE_TABLE', 'muster-leases');
  const calls = fakeAws({ PutItem: serverError() });
  const context = { functionName: 'muster-watch', getRemainingTimeInMillis: () => 120_000 };
  await expect(handlers.watch({ application: 'shop', sentAt: timeAt(0) }, context)).rejects.toThrow('InternalFailure');
  expect(calls).toHaveLength(1);
  await expect(handlers.watch({}, context)).rejects.toThrow('InternalFailure');
  expect(listInputs(calls, 'DescribeServices')).not.toEqual([]);
});
