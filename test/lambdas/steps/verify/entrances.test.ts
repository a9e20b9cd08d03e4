import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { Entrance } from '../../../../core/base/config/traffic.ts';
import { hasTargetServedUsers } from '../../../../core/operation/groups/groups.ts';
import { observeTraffic } from '../../../../lambdas/aws/traffic.ts';
import { checkEntrances, listEntranceEvents } from '../../../../lambdas/steps/verify/entrances.ts';
import { buildPlanAndFacts, eventAt, getShop, HOME } from '../../../core/fixture.ts';
import { API, withApiEntrance } from '../../entrances-fixture.ts';
import { fakeNetwork, type Net, stubNetwork } from '../../web.ts';
import { buildStepContext } from '../fixture.ts';

const [AT_HOME, IN_STANDBY] = [['192.0.2.1'], ['192.0.2.2']];
type DnsAnswer = ReturnType<Net['resolve']>;

function setUp(answer: DnsAnswer, status = 200, ipv6Answer = answer): void {
  fakeNetwork.ask = () => ({ status });
  fakeNetwork.resolve = (_, name, type) => {
    if (name.endsWith('.org')) return type === 'A' ? answer : ipv6Answer;
    return name.includes(HOME) ? AT_HOME : IN_STANDBY;
  };
}

async function listStates(change: Partial<Entrance> = {}): Promise<string[]> {
  const app = withApiEntrance(getShop(), change);
  const findings = await checkEntrances(
    buildStepContext('verify', 100, { app, from: buildPlanAndFacts('healthy', { app }) }),
  );
  return findings.map(({ state }) => state);
}

beforeEach(stubNetwork);
afterEach(() => vi.restoreAllMocks());

test.each<[string, DnsAnswer, number, string[]]>([
  ['passes in the target', IN_STANDBY, 200, []],
  ['answers 503', IN_STANDBY, 503, ['failing']],
  ['turns Muster away', IN_STANDBY, 403, ['unconfirmed']],
  ['still leads to a working home', AT_HOME, 200, ['unconfirmed']],
  ['leads elsewhere', ['192.0.2.3'], 200, ['unconfirmed']],
  ['has no record', undefined, 200, ['failing']],
  ['gets no answer in DNS', new Error('queryA ESERVFAIL'), 200, ['unconfirmed']],
])('judges a further entrance that %s', async (_, answer, status, states) => {
  setUp(answer, status);
  expect(await listStates()).toEqual(states);
});

test('checks only the DNS of a wildcard without a health endpoint', async () => {
  setUp(IN_STANDBY, 503);
  expect(await listStates({ record: '*.example.org', healthUrl: undefined })).toEqual(['unchecked']);
  expect(fakeNetwork.looked.join()).toContain('muster-check.example.org');
  expect(fakeNetwork.sent).toEqual([]);
});

test('waits for the IPv6 users of a further entrance', async () => {
  setUp(IN_STANDBY, 200, AT_HOME);
  expect([await listStates(), await listStates({ ipv6: true })]).toEqual([[], ['unconfirmed']]);
});

test.each<[DnsAnswer, string]>([
  [AT_HOME, 'mixed'],
  [undefined, 'standby'],
  [new Error('queryA ESERVFAIL'), 'standby'],
])('a further name counts for the application only if it shows a region: %s', async (dnsAnswer, answer) => {
  setUp(dnsAnswer);
  expect(await observeTraffic(withApiEntrance(getShop()))).toMatchObject({
    value: { answer, entrances: { mainAnswer: 'standby' } },
  });
});

test.each([
  ['lost', { writtenAt: null }, true],
  ['lost', null, false],
  ['healthy', { writtenAt: null }, false],
] as const)(
  'later waves pass a failing entrance only in an outage, once the main one is verified: %s, %o',
  (verdict, main, isReleased) => {
    const app = withApiEntrance(getShop());
    const options = { app, from: buildPlanAndFacts(verdict, { app }) };
    const findings = [{ entrance: API, state: 'failing', says: '' }] as const;
    const events = listEntranceEvents(findings, main, buildStepContext('verify', 100, options)).map((event) =>
      eventAt(event, 100),
    );
    const context = buildStepContext('verify', 105, { ...options, events });
    expect(hasTargetServedUsers(context.operation)).toBe(isReleased);
    expect(listEntranceEvents(findings, main, context)).toEqual([]);
  },
);
