import { afterEach, expect, test, vi } from 'vitest';
import type { DrillConfig } from '../../../../core/base/config/drill.ts';
import { testRecord } from '../../../../lambdas/steps/test-record/step.ts';
import { getShop } from '../../../core/fixture.ts';
import { fakeAws, listInputs } from '../../aws.ts';
import { fakeNetwork, stubNetwork } from '../../web.ts';
import { buildObserveContext } from '../observe-context.ts';

const NAME = 'standby-test.example.com';
const drill: DrillConfig = { record: NAME, smokeTests: [], tables: [], buckets: [], scaleOut_percent: 50 };
const app = { ...getShop(), drill };
const { home, standby } = app.traffic;

afterEach(() => vi.restoreAllMocks());

test.each([
  ['192.0.2.1', 'fail'],
  ['203.0.113.1', 'pass'],
  // A load balancer has more addresses than one answer holds.
  ['203.0.113.2', 'pass'],
])('a test record that resolves to %s has the result %s', async (address, result) => {
  const addresses = { [NAME]: [address], [home.target]: ['192.0.2.1'], [standby.target]: ['203.0.113.1'] };
  fakeNetwork.resolve = (_, name) => addresses[name];
  stubNetwork();
  const set = { Name: `${NAME}.`, Type: 'A', AliasTarget: { DNSName: standby.target } };
  fakeAws({ ListResourceRecordSets: { ResourceRecordSets: [set] } });
  const { context } = buildObserveContext('test-record', 200, { app });
  expect(testRecord.decide(await testRecord.observe(context), context)).toMatchObject({
    data: { checks: [{ result }] },
  });
});

test('a drill never replaces a record that people have created under its name', async () => {
  const set = { Name: `${NAME}.`, Type: 'A', AliasTarget: { DNSName: 'theirs.example' } };
  const calls = fakeAws({ ListResourceRecordSets: { ResourceRecordSets: [set] }, ChangeResourceRecordSets: {} });
  const { context } = buildObserveContext('test-record', 0, { app });
  expect(testRecord.decide(await testRecord.observe(context), context)).toMatchObject({
    do: 'done',
    data: { checks: [{ result: 'fail' }] },
  });

  // If people create it right after Muster's read, Route 53 refuses a CREATE.
  await testRecord.perform(NAME, context);
  expect(listInputs(calls, 'ChangeResourceRecordSets')).toMatchObject([
    { ChangeBatch: { Changes: [{ Action: 'CREATE' }] } },
  ]);
});
