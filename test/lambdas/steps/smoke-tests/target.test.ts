import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { ApplicationConfig } from '../../../../core/base/config/schema.ts';
import { requireZone } from '../../../../core/base/config/traffic-zone.ts';
import type { StepContext } from '../../../../lambdas/runner/step.ts';
import { smokeTests } from '../../../../lambdas/steps/smoke-tests/step.ts';
import { getShop } from '../../../core/fixture.ts';
import { API, withApiEntrance } from '../../entrances-fixture.ts';
import { fakeNetwork, stubNetwork } from '../../web.ts';

const [MAIN_IP, API_IP, HOME_IP] = ['203.0.113.1', '203.0.113.2', '198.51.100.1'];
const DRILL_HOST = 'drill.example.com';
const { listener: _listener, ...SHOP } = getShop();

beforeEach(() => {
  stubNetwork();
  fakeNetwork.resolve = (_, name) => [
    { [SHOP.traffic.standby.target]: MAIN_IP, [`api-1.${SHOP.standby}.elb.amazonaws.com`]: API_IP }[name] ?? HOME_IP,
  ];
  fakeNetwork.ask = () => ({ status: 200 });
});
afterEach(() => void vi.restoreAllMocks());

function runTests(app: ApplicationConfig, hosts: readonly string[] = [API]) {
  const tests = hosts.map((name) => ({ kind: 'http', name, url: `https://${name}/`, status: 200, within_ms: 60_000 }));
  const drill = { host: DRILL_HOST, smokeTests: tests };
  return smokeTests.observe({ app: { ...app, drill }, operation: { steps: new Map() } } as unknown as StepContext);
}

test.each([
  [API, {}, API_IP],
  ['eu.example.com', { names: ['*.example.com'] }, API_IP],
  ['shop.example.com', { names: ['*.example.com'] }, MAIN_IP],
  [DRILL_HOST, { names: ['*.example.com'] }, MAIN_IP],
  ['cdn.example.net', {}, MAIN_IP],
  ['cdn.example.net', { healthUrl: 'https://cdn.example.net/health' }, API_IP],
])('a test on %s, beside an entrance with %j, goes to %s', async (host, change, address) => {
  expect(await runTests(withApiEntrance(SHOP, change), [host])).toMatchObject([{ result: 'pass' }]);
  expect(fakeNetwork.sent).toMatchObject([{ host: address, servername: address === MAIN_IP ? DRILL_HOST : host }]);
});

test('an entrance on the main load balancer keeps its own host', async () => {
  await runTests(withApiEntrance(SHOP, { standby: requireZone(SHOP.traffic).standby }));
  expect(fakeNetwork.sent).toMatchObject([{ host: MAIN_IP, servername: API }]);
});

const WITH_PAGE = { ...SHOP, listener: { arn: 'listener', activeTargetGroupArn: 'group' } } as ApplicationConfig;
const WITH_COLD_SERVICE = {
  ...SHOP,
  services: SHOP.services.flatMap((one) => [one, { ...one, name: 'api', idle: { ...one.idle, desired: 0 } }]),
};

test.each([
  ['HTTP 503', 'fail', withApiEntrance(SHOP)],
  [
    'internal load balancer',
    'not-measured',
    withApiEntrance(SHOP, { standby: { target: 'internal-api-1.us-west-2.elb.amazonaws.com', zoneId: 'Z0ELB' } }),
  ],
  ['maintenance page', 'not-measured', withApiEntrance(WITH_PAGE, { standby: requireZone(SHOP.traffic).standby })],
  ['may be scaled to 0', 'not-measured', withApiEntrance(WITH_COLD_SERVICE)],
])('a test of a further entrance says "%s", and is `%s`', async (says, result, app) => {
  fakeNetwork.ask = () => ({ status: 503 });
  expect(await runTests(app)).toMatchObject([{ result, says: expect.stringContaining(says) }]);
});

test.each([
  [403, 'not-measured'],
  [200, 'fail'],
])('if home answers %i to its one check, the tests that the standby refuses are `%s`', async (status, result) => {
  fakeNetwork.ask = ({ host }) => ({ status: host === HOME_IP ? status : 403 });
  expect(await runTests(withApiEntrance(SHOP), [API, API])).toMatchObject([{ result }, { result }]);
  expect(fakeNetwork.sent.filter(({ host }) => host === HOME_IP)).toHaveLength(1);
});
