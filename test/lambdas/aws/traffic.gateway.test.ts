import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { UNLOCATED_GATEWAY_REASON } from '../../../core/aws/topology.ts';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { requireZone } from '../../../core/base/config/traffic-zone.ts';
import { findSideByAddresses, observeTraffic } from '../../../lambdas/aws/traffic.ts';
import { canLocateGateway } from '../../../lambdas/readiness/gateway-region.ts';
import { API_GATEWAYS } from '../../../sandbox/rehearsal/scenarios/routing.ts';
import { getShop, HOME, STANDBY } from '../../core/fixture.ts';
import { API, withApiEntrance } from '../entrances-fixture.ts';
import { fakeNetwork, type Net, stubNetwork } from '../web.ts';

const AT_HOME = ['ec2-192-0-2-1.compute-1.amazonaws.com'];
const IN_STANDBY = [`ec2-192-0-2-1.${STANDBY}.compute.amazonaws.com`];
const TRAFFIC = { ...requireZone(getShop().traffic), ...API_GATEWAYS };
const APP: ApplicationConfig = { ...getShop(), traffic: TRAFFIC };
const WITH_HEADER: ApplicationConfig = { ...APP, verify: { ...APP.verify, regionHeader: 'x-region' } };
type DnsAnswer = ReturnType<Net['resolve']>;

/** The process remembers reverse names, so each test has its own address. */
let host = 0;

function setReverseName(answer: (resolver: string) => DnsAnswer): void {
  fakeNetwork.resolve = (resolver, name, type) => {
    if (type === 'PTR') return answer(resolver);
    const last = name.endsWith('.amazonaws.com') ? 250 : host;
    return [type === 'A' ? `192.0.2.${last}` : `2001:db8::${last}`];
  };
}
const listReverseQueries = (): string[] => fakeNetwork.looked.filter((query) => query.endsWith('PTR'));
const observe = async (app = APP) => {
  const traffic = await observeTraffic(app);
  return traffic.known ? traffic.value : undefined;
};

beforeEach(() => {
  stubNetwork();
  host += 1;
  setReverseName(() => IN_STANDBY);
});
afterEach(() => vi.restoreAllMocks());

test.each<[DnsAnswer, string]>([
  [AT_HOME, 'home'],
  [IN_STANDBY, 'standby'],
  [['ec2-192-0-2-1.eu-west-1.compute.amazonaws.com'], 'neither'],
  [[`${IN_STANDBY[0]}.example.net`], 'neither'],
  [undefined, 'neither'],
  [new Error('queryPtr ESERVFAIL'), 'neither'],
])('a gateway’s address with the reverse name %s leads to %s', async (name, answer) => {
  setReverseName(() => name);
  const addresses = [`192.0.2.${host}`];
  const unlocatedReason = answer === 'neither' ? UNLOCATED_GATEWAY_REASON : undefined;
  expect(await observe()).toEqual({ answer, addresses, unlocatedReason });
  expect(await findSideByAddresses(addresses, APP, APP.verify.resolvers)).toBe(answer);
});

test('the region header comes first, and saves the reverse lookup', async () => {
  fakeNetwork.ask = () => ({ status: 200, headers: { 'x-region': HOME } });
  expect([(await observe(WITH_HEADER))?.answer, listReverseQueries()]).toEqual(['home', []]);
});

test('a reverse name never vouches for a load balancer', async () => {
  expect([(await observe(getShop()))?.answer, listReverseQueries()]).toEqual(['neither', []]);
  const traffic = { ...TRAFFIC, standby: requireZone(getShop().traffic).standby };
  expect(await observe({ ...APP, traffic })).toMatchObject({ answer: 'neither' });
});

test('a gateway’s unmatched IPv6 addresses are left out', async () =>
  expect(await observe({ ...APP, traffic: { ...TRAFFIC, ipv6: true } })).toEqual({
    answer: 'standby',
    addresses: [`192.0.2.${host}`],
  }));

test('a further entrance is located by its reverse name', async () => {
  setReverseName(() => AT_HOME);
  expect((await observe(withApiEntrance(getShop(), API_GATEWAYS)))?.entrances?.namesAtHome).toEqual([API]);
});

test('100 applications at one address cost one reverse query, also in later observations', async () => {
  await Promise.all(Array.from({ length: 100 }, () => observe()));
  await observe();
  expect(listReverseQueries()).toEqual([`${APP.verify.resolvers[0]} ${host}.2.0.192.in-addr.arpa PTR`]);
});

test('a failed reverse lookup is repeated, and any resolver may answer it', async () => {
  setReverseName(() => undefined);
  await observe();
  setReverseName((resolver) => (resolver === APP.verify.resolvers[0] ? undefined : IN_STANDBY));
  expect(await observe()).toMatchObject({ answer: 'standby' });
});

test.each<[string, ApplicationConfig, DnsAnswer, ReturnType<Net['ask']>, boolean | undefined]>([
  ['has a reverse name', APP, IN_STANDBY, { status: 200 }, true],
  ['has lost its reverse name', APP, undefined, { status: 200 }, false],
  ['has a reverse name of another region', APP, AT_HOME, { status: 200 }, false],
  ['sends the header', WITH_HEADER, undefined, { status: 200, headers: { 'x-region': STANDBY } }, true],
  ['omits the configured header', WITH_HEADER, undefined, { status: 200 }, false],
  ['answers with its own error', WITH_HEADER, undefined, { status: 502 }, undefined],
  ['is down', APP, undefined, new Error('ECONNRESET'), undefined],
])('readiness tests a gateway that %s', async (_, app, name, reply, canLocate) => {
  setReverseName(() => name);
  fakeNetwork.ask = () => reply;
  expect(await canLocateGateway(app, 'standby')).toBe(canLocate);
});
