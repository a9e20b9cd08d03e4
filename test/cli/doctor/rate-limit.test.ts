import { once } from 'node:events';
import { createServer } from 'node:http';
import https from 'node:https';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { checkRateLimit } from '../../../cli/doctor/rate-limit.ts';

test.each([
  [10, 429, 'ok'],
  [9, 500, 'ok'],
  [9, 429, 'warn'],
  [0, 429, 'warn'],
  [1, 503, 'warn'],
  [5, 403, 'warn'],
  [0, 403, 'skipped'],
  [0, 302, 'skipped'],
])('a health URL that passes %i requests and then answers %i is "%s"', async (burst, refusal, status) => {
  const headerNames: string[] = [];
  const server = createServer(({ headers }, response) => {
    response.writeHead(headerNames.push(Object.keys(headers).sort().join()) > burst ? refusal : 200).end();
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const verify = {
    healthUrl: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    headers: { secret: 'key' },
  };
  expect(await checkRateLimit('shop', verify)).toMatchObject([{ status }]);
  expect(headerNames).toEqual(Array(10).fill('connection,content-length,host,user-agent'));
});

test('doctor asks no invented host beside a mock of AWS', async () => {
  const send = vi.spyOn(https, 'request').mockImplementation(() => {
    throw new Error('sent');
  });
  vi.stubEnv('AWS_ENDPOINT_URL', 'http://127.0.0.1:9');
  onTestFinished(() => {
    vi.unstubAllEnvs();
    send.mockRestore();
  });
  expect(await checkRateLimit('shop', { healthUrl: 'https://shop.invalid/' })).toEqual([]);
  expect(send).not.toHaveBeenCalled();
});
