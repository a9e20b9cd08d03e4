import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import https from 'node:https';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { checkRateLimit } from '../../../cli/doctor/rate-limit.ts';

async function serve(listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
}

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
  const healthUrl = await serve(({ headers }, response) => {
    response.writeHead(headerNames.push(Object.keys(headers).sort().join()) > burst ? refusal : 200).end();
  });
  const verify = { healthUrl, headers: { secret: 'key' } };
  expect(await checkRateLimit('shop', verify)).toMatchObject([{ status }]);
  expect(headerNames).toEqual(Array(10).fill('connection,content-length,host,user-agent'));
});

test.each([
  [401, 'warn'],
  [403, 'warn'],
  [404, 'warn'],
  [500, 'skipped'],
])('without verify.headers, a health URL that always answers %i is "%s"', async (answer, status) => {
  const findings = await checkRateLimit('shop', {
    healthUrl: await serve((_, response) => response.writeHead(answer).end()),
  });
  expect(findings).toMatchObject([{ status }]);
  expect(JSON.stringify(findings)).toContain(`HTTP ${answer}`);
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
