import { X509Certificate } from 'node:crypto';
import dns from 'node:dns/promises';
import { readFileSync, writeFileSync } from 'node:fs';
import https from 'node:https';
import { Socket } from 'node:net';
import { inspect } from 'node:util';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { useCompanyNetwork } from '../../../cli/access/network.ts';
import { formatAccessProblem } from '../../../cli/access/problems.ts';
import { createSlackCaller } from '../../../cli/doctor/slack-api.ts';
import { sendHttpsRequest } from '../../../lambdas/aws/web.ts';
import { stubEnvironment } from '../audit-servers.ts';
import { type CompanyProxy, openCompanyProxy } from './company-proxy.ts';

const { connect } = Socket.prototype;
const EVERY_BYTE = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte));
let proxy: CompanyProxy;

beforeEach(async () => {
  proxy = await openCompanyProxy(({ url }, response) => {
    if (url === '/bytes') return void response.end(EVERY_BYTE);
    setTimeout(
      () => response.setHeader('x-oauth-scopes', 'chat:write').end('{"ok":true}'),
      url === '/slow' ? 3_000 : 0,
    );
  });
  stubEnvironment({
    HTTPS_PROXY: proxy.address,
    AWS_CA_BUNDLE: proxy.bundle,
    https_proxy: '',
    NO_PROXY: '',
    no_proxy: '',
  });
  vi.spyOn(Socket.prototype, 'connect').mockImplementation(function (this: Socket, ...args: unknown[]) {
    const { host, port } = args.flat()[0] as { host: string; port: number };
    if (`${host}:${port}` !== proxy.address) throw new Error('direct');
    return Reflect.apply(connect, this, args);
  });
  vi.spyOn(dns, 'lookup').mockImplementation((async (host: string) => {
    if (host.startsWith('unknown')) throw new Error('ENOTFOUND');
    return [{ address: host.startsWith('private') ? '10.1.2.3' : '203.0.113.7' }];
  }) as never);
  vi.stubGlobal('fetch', fetch);
  useCompanyNetwork();
});
afterEach(() => {
  Reflect.deleteProperty(https.Agent.prototype, 'addRequest');
  vi.unstubAllEnvs().unstubAllGlobals().restoreAllMocks();
});

const callSlack = (method = 'auth.test') => createSlackCaller('token', 'https://api.slack.test/')(method);
const tellOutcome = (call: Promise<unknown> = callSlack()): Promise<string> =>
  call.then(
    () => 'proxied',
    (error: Error) => {
      expect(inspect(error, { depth: 9 })).not.toContain('hunter');
      return formatAccessProblem(error) ?? error.message;
    },
  );

test.each([
  ['https_proxy', 'http://PROXY/', ''],
  ['HTTPS_PROXY', ' HTTP://PROXY\r', ''],
  ['HTTPS_PROXY', 'ana:p%40ss@PROXY', 'ana:p@ss'],
  ['HTTPS_PROXY', 'http://FIRM\\ana:12/#@?%@PROXY', 'FIRM\\ana:12/#@?%'],
])('%s=%j reaches Slack through the proxy', async (name, value, login) => {
  stubEnvironment({ HTTPS_PROXY: '', [name]: value.replace('PROXY', proxy.address) });
  expect(await callSlack()).toMatchObject({ ok: true, scopes: ['chat:write'] });
  expect(proxy.tunnels).toEqual([{ target: 'api.slack.test:443', login }]);
});

test.each([
  ['HTTPS_PROXY', '', 'direct'],
  ['HTTPS_PROXY', 'socks5://ana:hunter@proxy.test', 'names a SOCKS proxy'],
  ['HTTPS_PROXY', 'http://ana:hunter@proxy.test:port', 'is not the URL of a proxy'],
  ['HTTPS_PROXY', 'http://ana:hunter', 'is not the URL of a proxy'],
  ['NO_PROXY', '*', 'direct'],
  ['no_proxy', 'localhost, .slack.test', 'direct'],
  ['NO_PROXY', 'slack.test', 'direct'],
  ['NO_PROXY', 'lack.test,slack.test:80,10.0.0.0/8', 'proxied'],
  ['AWS_CA_BUNDLE', '', 'set AWS_CA_BUNDLE to a file'],
  ['AWS_CA_BUNDLE', 'missing.pem', 'missing.pem, which is not there'],
  ['AWS_CA_BUNDLE', 'package.json', 'contains no certificate'],
])('%s=%j: %s', async (name, value, outcome) => {
  vi.stubEnv(name, value);
  expect(await tellOutcome()).toContain(outcome);
});

test('fetch hands over binary data unchanged', async () => {
  const answer = await fetch('https://code.test/bytes');
  expect(Buffer.from(await answer.arrayBuffer())).toEqual(EVERY_BYTE);
  expect(proxy.tunnels).toMatchObject([{ target: 'code.test:443' }]);
});

test('AWS_CA_BUNDLE may be DER', async () => {
  const file = `${proxy.bundle}.cer`;
  vi.stubEnv('AWS_CA_BUNDLE', file);
  writeFileSync(file, new X509Certificate(readFileSync(proxy.bundle)).raw);
  expect(await tellOutcome()).toBe('proxied');
});

test.each([
  [503, 'HTTP 503. What to do: check HTTPS_PROXY and NO_PROXY'],
  [407, 'HTTP 407. What to do: check the login'],
  ['silent', 'no answer within'],
] as const)('a proxy that is %s is not taken for the standby', async (status, reason) => {
  proxy.status = status;
  vi.stubEnv('HTTPS_PROXY', `http://ana:hunter@${proxy.address}`);
  expect(await tellOutcome(sendHttpsRequest('GET', 'https://shop.test/', 'shop.test', 9_000))).toContain(
    `the proxy ${proxy.address} did not connect to shop.test: ${reason}`,
  );
});

test('an answer may take longer than the connection to the proxy', async () => {
  expect(await tellOutcome(callSlack('slow'))).toBe('proxied');
});

test.each([
  ['dualstack.internal-shop-1.us-west-2.elb.amazonaws.com', 'direct'],
  ['private-1.elb.us-west-2.amazonaws.com', 'direct'],
  ['172.20.0.4', 'direct'],
  ['localhost', 'direct'],
  ['shop-1.us-west-2.elb.amazonaws.com', 'proxied'],
  ['shop-1.elb.us-west-2.amazonaws.com', 'proxied'],
  ['unknown.test', 'proxied'],
])('a health check at %s is %s', async (address, outcome) => {
  expect(await tellOutcome(sendHttpsRequest('GET', 'https://shop.test/', address, 9_000))).toBe(outcome);
});
