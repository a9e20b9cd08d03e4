import { Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import fs from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { NO_RESOURCES_CODE, unknown } from '../../../core/base/observed.ts';
import { proposeMethod } from '../../../core/plan/assessment/proposal.ts';
import { evaluateHomeProbes, evaluateHomeSamples } from '../../../core/plan/placement/home.ts';
import { queryDns } from '../../../lambdas/aws/query-dns.ts';
import { sendHttpsRequest } from '../../../lambdas/aws/web.ts';
import { sendWriteRequest } from '../../../lambdas/aws/write-request.ts';
import { toCallFailure } from '../../../lambdas/base/errors.ts';
import { HealthObserver } from '../../../lambdas/plan/health-observer.ts';
import { sampleHealth } from '../../../lambdas/plan/health-requests.ts';
import { getShop } from '../../core/fixture.ts';
import { fakeNetwork, stubNetwork } from '../web.ts';

const app = getShop();
const TEN_CHECKS = { timeout_ms: 3_000, checkCount: 10 };
const createError = (code: string) => Object.assign(new Error(code), { code });

beforeEach(() => {
  stubNetwork();
  fakeNetwork.resolve = () => ['192.0.2.1'];
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

test('600 silent addresses and 100 test writes each get a request, with at most 450 open at once', async () => {
  vi.useFakeTimers();
  fakeNetwork.ask = () => 'silence';
  const samples = Promise.all(Array.from({ length: 600 }, () => sampleHealth(app, 'home', TEN_CHECKS)));
  const writes = Promise.all(Array.from({ length: 100 }, () => sendWriteRequest(app, 3_000)));
  await vi.advanceTimersByTimeAsync(1);
  const openCount = fakeNetwork.sent.length;
  await vi.runAllTimersAsync();
  expect(openCount).toBe(450);
  expect((await samples).every(({ replies }) => replies.length > 0)).toBe(true);
  expect((await writes).every(({ isSent }) => isSent)).toBe(true);
  expect(fakeNetwork.sent.length).toBeLessThan(700 + 450);
});

test('hanging DNS queries take at most 150 sockets, and a query that waits for one is still answered', async () => {
  vi.useFakeTimers();
  const hang = (nth: number) => queryDns('192.0.2.53', 3_000 + nth, () => new Promise(() => {})).catch(() => undefined);
  const hanging = Promise.all(Array.from({ length: 400 }, (_, nth) => hang(nth)));
  const late = queryDns('192.0.2.53', 100, (dns) => dns.resolve4('standby.test'));
  const openCount = vi.mocked(Resolver.prototype.setServers).mock.calls.length;
  await Promise.all([vi.runAllTimersAsync(), hanging]);
  expect([openCount, await late]).toEqual([150, ['192.0.2.1']]);
});

test('an answer that switches protocols frees its socket at the timeout', async () => {
  const server = createServer((socket) =>
    socket.resume().end('HTTP/1.1 101 OK\r\nConnection: upgrade\r\nUpgrade: x\r\n\r\n'),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const url = `http://shop.test:${(server.address() as AddressInfo).port}/`;
  await expect(sendHttpsRequest('GET', url, '127.0.0.1', 100)).rejects.toThrow('no answer');
});

describe('when Muster runs out of a resource', () => {
  const SHORTAGE = unknown('Muster ran out of file descriptors (EMFILE)', NO_RESOURCES_CODE);

  test.each(['EMFILE', 'ENFILE', 'ENOMEM', 'ENOBUFS', 'EADDRNOTAVAIL'])(
    '%s leaves health and writes unknown',
    async (code) => {
      fakeNetwork.ask = () => createError(code);
      expect((await sampleHealth(app, 'standby', TEN_CHECKS)).health).toMatchObject({ code: NO_RESOURCES_CODE });
      expect(await sendWriteRequest(app, 3_000)).toEqual({ isSent: false, why: expect.stringContaining(code) });
    },
  );

  test('only the checks that were sent count', async () => {
    fakeNetwork.ask = () => (fakeNetwork.sent.length > 2 ? createError('EMFILE') : { status: 200 });
    const { health } = await sampleHealth(app, 'standby', TEN_CHECKS);
    expect(health).toMatchObject({ value: { result: 'ok', checks: { ok: 2, of: 2 } } });
  });

  test('the resolvers are not blamed', async () => {
    fakeNetwork.resolve = () => createError('ECONNREFUSED');
    vi.spyOn(fs, 'openSync').mockImplementation(() => {
      throw createError('EMFILE');
    });
    expect((await sampleHealth(app, 'home', TEN_CHECKS)).health).toEqual(SHORTAGE);
  });

  test('home is not lost, even if its APIs are silent', async () => {
    fakeNetwork.ask = () => createError('EMFILE');
    const probe = await new HealthObserver(app, TEN_CHECKS).probeHome();
    expect(evaluateHomeProbes([probe, { part: 'controlPlane', what: 'RDS', result: 'silent', detail: '' }])).toBe(
      'impaired',
    );
  });

  test('an armed promote does not take home for silent', async () => {
    fakeNetwork.ask = () => createError('EMFILE');
    expect(await new HealthObserver(app, TEN_CHECKS).hasAnswered('home')).toBeUndefined();
  });

  test('home is not lost while a further entrance is unchecked', async () => {
    const { home, standby } = app.traffic;
    const traffic = {
      ...app.traffic,
      entrances: [{ record: 'api.example.com', names: [], ipv6: false, home, standby }],
    } as typeof app.traffic;
    fakeNetwork.ask = ({ servername }) => createError(servername.startsWith('api.') ? 'EMFILE' : 'ECONNRESET');
    const probe = await new HealthObserver({ ...app, traffic }, TEN_CHECKS).probeHome();
    expect(probe).toMatchObject({ result: 'untold', isUnsent: true });
  });

  test('no move that loses writes is proposed', () => {
    const probes = (['frontDoor', 'controlPlane', 'database'] as const).map(
      (part) => ({ part, what: part, result: 'untold', detail: '', isUnsent: true }) as const,
    );
    expect(proposeMethod(evaluateHomeSamples([{ at: '', probes }]), 'copies')).toBe('switchover');
  });

  test('a call is still silent if one of its addresses timed out', () => {
    const error = new AggregateError([createError('EADDRNOTAVAIL'), createError('ETIMEDOUT')]);
    expect(toCallFailure(Object.assign(error, { code: 'EADDRNOTAVAIL' })).kind).toBe('silent');
  });
});
