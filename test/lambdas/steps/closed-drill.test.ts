import { ElasticLoadBalancingV2Client } from '@aws-sdk/client-elastic-load-balancing-v2';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import type { StepContext } from '../../../lambdas/runner/step.ts';
import { healthChecks } from '../../../lambdas/steps/health-checks/step.ts';
import { smokeTests } from '../../../lambdas/steps/smoke-tests/step.ts';
import { getShop } from '../../core/fixture.ts';
import { fakeNetwork, stubNetwork } from '../web.ts';

vi.mock('../../../lambdas/steps/health-checks/means.ts', () => ({ checkMeansInDrill: async () => [] }));

const [HOME_IP, STANDBY_IP, CDN_IP] = ['198.51.100.1', '203.0.113.1', '192.0.2.1'];
const app: ApplicationConfig = {
  ...getShop(),
  traffic: { ...getShop().traffic, record: 'origin.example.com' },
  drill: {
    smokeTests: [200, 403].map((status) => ({
      kind: 'http',
      name: 'page',
      url: 'https://shop.example.com/',
      status,
      within_ms: 5_000,
    })),
    tables: [],
    buckets: [],
  },
};
const context = { app, operation: { steps: new Map() } } as unknown as StepContext;
let targetState = 'healthy';

beforeEach(() => {
  stubNetwork();
  fakeNetwork.resolve = (_, name) => [
    { 'shop.example.com': CDN_IP, [app.traffic.standby.target]: STANDBY_IP }[name] ?? HOME_IP,
  ];
  fakeNetwork.ask = ({ host }) => ({ status: host === CDN_IP ? 200 : 403 });
  vi.spyOn(ElasticLoadBalancingV2Client.prototype, 'send').mockImplementation(async () => ({
    TargetHealthDescriptions: [{ Target: { Id: '10.0.0.1' }, TargetHealth: { State: targetState } }],
  }));
});
afterEach(() => void vi.restoreAllMocks());

const CLOSED = 'the load balancer in us-west-2 is closed to Muster';

test.each([
  ['healthy', 'pass', `1 of 1 targets healthy; ${CLOSED}`],
  ['unhealthy', 'fail', `0 of 1 targets healthy; ${CLOSED}`],
  ['unavailable', 'not-measured', CLOSED],
])('when the load balancer rejects Muster, a drill grades %s targets as `%s`', async (state, result, says) => {
  targetState = state;
  expect(healthChecks.decide(await healthChecks.observe(context), context)).toMatchObject({
    data: { checks: [{ result, says: expect.stringContaining(says) }] },
  });
});

test('an HTTP smoke test is `not-measured` when both load balancers reject Muster', async () => {
  expect(await smokeTests.observe(context)).toMatchObject(
    Array(2).fill({ result: 'not-measured', says: `${CLOSED}: use \`kind: lambda\`` }),
  );
});

test('a smoke test fails if only the standby refuses Muster', async () => {
  fakeNetwork.ask = ({ host }) => ({ status: host === STANDBY_IP ? 403 : 200 });
  expect((await smokeTests.observe(context))[0]).toMatchObject({ result: 'fail', says: 'HTTP 403, not 200' });
});

test.each([
  ['Target.InvalidState', 'fail'],
  ['Target.NotInUse', 'not-measured'],
])('when the load balancer rejects Muster, a drill grades %s targets as `%s`', async (Reason, result) => {
  vi.spyOn(ElasticLoadBalancingV2Client.prototype, 'send').mockImplementation(async () => ({
    TargetHealthDescriptions: [{ Target: { Id: 'i-0abc' }, TargetHealth: { State: 'unused', Reason } }],
  }));
  expect(healthChecks.decide(await healthChecks.observe(context), context)).toMatchObject({
    data: { checks: [{ result }] },
  });
});
