import { execFile } from 'node:child_process';
import { createHmac } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { APIGatewayProxyEventV2 } from 'aws-lambda';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { loadArtifacts, loadConfigOrExample } from '../../cli/artifacts.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { renderRunbook } from '../../core/runbook/runbook.ts';
import { PROMOTE_SCRIPT_NAME } from '../../core/runbook/scripts.ts';
import { computeFlagLimit } from '../../infra/constructs/flag-gateway.ts';
import { type PackagedStack, writeDeploymentPackage } from '../../infra/terraform/package.ts';
import { unzip } from './unzip.ts';

// biome-ignore lint/suspicious/noExplicitAny: each type of resource has its own properties.
type Resources = Record<string, { readonly Type: string; readonly Properties: any }>;

const SECRET = '0123456789abcdef0123456789abcdef';
const folder = mkdtempSync(join(tmpdir(), 'muster-entrance-'));
const run = promisify(execFile);
let config: Config;
let resources: Resources;
let isFlagSet = false;

/** Stands in for S3 and Secrets Manager. */
const aws = createServer(({ method }, response) => {
  response.writeHead(method === 'HEAD' && !isFlagSet ? 404 : 200).end(JSON.stringify({ SecretString: SECRET }));
});

function pack(packed: Config, name: string): Resources {
  writeDeploymentPackage(packed, join(folder, name));
  const read = (file: string) => JSON.parse(readFileSync(join(folder, name, file), 'utf8'));
  return Object.assign(
    {},
    ...read('stacks.json').stacks.map(({ template }: PackagedStack) => read(template).Resources),
  );
}

const listOfType = (type: string, all = resources) =>
  Object.values(all).flatMap(({ Type, Properties }) => (Type === `AWS::${type}` ? [Properties] : []));

beforeAll(async () => {
  const example = await loadConfigOrExample();
  config = {
    ...example,
    deployment: { ...example.deployment, entrance: 'api-gateway', webhooks: true, warmReceiver: true },
  };
  await loadArtifacts(config);
  resources = pack(config, 'out');
  await once(aws.listen(0, '127.0.0.1'), 'listening');
}, 240_000);
afterAll(() => {
  aws.close();
  rmSync(folder, { recursive: true });
});

/** API Gateway developer guide, "Create AWS Lambda proxy integrations for HTTP APIs", payload format 2.0. */
const createEvent = (routeKey: string, method: string, path: string): APIGatewayProxyEventV2 => ({
  version: '2.0',
  routeKey,
  rawPath: path,
  rawQueryString: '',
  headers: {},
  isBase64Encoded: false,
  requestContext: {
    accountId: '111122223333',
    apiId: 'abc',
    domainName: 'abc.execute-api.us-west-2.amazonaws.com',
    domainPrefix: 'abc',
    http: { method, path, protocol: 'HTTP/1.1', sourceIp: '192.0.2.1', userAgent: 'test' },
    requestId: 'id',
    routeKey,
    stage: '$default',
    time: '20/Nov/2026:23:14:00 +0000',
    timeEpoch: 1_795_216_440_000,
  },
});

/** Runs a function's archive with the variables of its template. */
async function invoke(name: string, event: APIGatewayProxyEventV2): Promise<unknown> {
  const { Code, Environment } = listOfType('Lambda::Function').find(({ FunctionName }) => FunctionName === name);
  const file = join(folder, `${name}.cjs`);
  writeFileSync(file, unzip(readFileSync(join(folder, 'out', 'code', Code.S3Key.split('/').at(-1)))));
  const env = {
    ...Environment.Variables,
    AWS_REGION: 'us-west-2',
    AWS_ACCESS_KEY_ID: 'test',
    AWS_SECRET_ACCESS_KEY: 'test',
    AWS_ENDPOINT_URL: `http://127.0.0.1:${(aws.address() as AddressInfo).port}`,
  };
  const program =
    'require(process.argv[1]).handler(JSON.parse(process.argv[2]), {}).then((answer) => { console.log(JSON.stringify(answer)); process.exit(); })';
  const { stdout } = await run(process.execPath, ['-e', program, file, JSON.stringify(event)], { env });
  return JSON.parse(stdout.trim().split('\n').at(-1) ?? '');
}

test('`api-gateway` replaces each public function URL with its own throttled API', () => {
  expect(listOfType('Lambda::Url').map(({ AuthType }) => AuthType)).toEqual(['AWS_IAM']);
  expect(
    listOfType('Lambda::Permission').filter(({ Principal, SourceArn }) => Principal === '*' || !SourceArn),
  ).toEqual([]);
  const limits = listOfType('ApiGatewayV2::Stage').map(({ ApiId, DefaultRouteSettings }) => [
    resources[ApiId.Ref]?.Properties.Name,
    DefaultRouteSettings.ThrottlingRateLimit,
  ]);
  expect(Object.fromEntries(limits)).toEqual({ 'muster-slack': 50, 'muster-webhook': 50, 'muster-flags': 500 });
  expect(JSON.stringify(resources)).not.toContain('UrlRequestCount');
});

test('the S3 flag’s API route reuses the function URL’s logical id, so CloudFormation rejects switching', () => {
  expect(resources['StopshopFlagUrlE149ED5E']?.Type).toBe('AWS::ApiGatewayV2::Route');
});

test.each([1, 44, 100])(
  'the API throttle for %i S3 flags is far above health check traffic and below AWS’s quota',
  (count) => {
    const { requests_perS, burstCount } = computeFlagLimit(Array(count).fill(10));
    expect(requests_perS).toBeGreaterThan(10 * 1.6 * count);
    expect(requests_perS).toBeLessThan(2_500);
    expect(burstCount).toBeLessThan(1_250);
  },
);

const moveStandby = (region: string): Config => JSON.parse(JSON.stringify(config).replaceAll('us-west-2', region));

test.each(['eu-central-2', 'mx-central-1'])('in %s, the CLI gets an API route', (region) => {
  const moved = pack(moveStandby(region), region);
  expect(listOfType('Lambda::Url', moved)).toEqual([]);
  expect(moved['ApiRoute']?.Properties.AuthorizationType).toBe('AWS_IAM');
  expect(JSON.stringify(listOfType('IAM::ManagedPolicy', moved))).toContain('execute-api:Invoke');
});

test('a standby in Mexico keeps the CLI’s function URL unless it asks for API Gateway', () => {
  const moved = moveStandby('mx-central-1');
  const { entrance: _, ...deployment } = moved.deployment;
  expect(pack({ ...moved, deployment }, 'mexico')['ApiUrl']?.Type).toBe('AWS::Lambda::Url');
});

test('the packaged S3 flag endpoint handles API Gateway events at its health check path', async () => {
  const [{ HealthCheckConfig }] = listOfType('Route53::HealthCheck');
  const routeKey = 'GET /shop/{key+}';
  expect(listOfType('ApiGatewayV2::Route').map(({ RouteKey }) => RouteKey)).toContain(routeKey);
  expect(HealthCheckConfig.ResourcePath).toBe('/shop/shop/standby-is-active');
  const ask = (path: string) => invoke('muster-flag-endpoint-shop', createEvent(routeKey, 'GET', path));
  expect(await ask(HealthCheckConfig.ResourcePath)).toMatchObject({ statusCode: 404, body: 'home is active' });
  isFlagSet = true;
  expect(await ask(HealthCheckConfig.ResourcePath)).toMatchObject({ statusCode: 200, body: 'the standby is active' });
  expect(await ask('/shop/other')).toMatchObject({ statusCode: 404, body: 'not a request for the flag' });
});

test('the packaged Slack receiver handles API Gateway events and verifies their signatures', async () => {
  const body = JSON.stringify({ type: 'url_verification', challenge: 'a-challenge' });
  const timestamp = String(Math.floor(Date.now() / 1_000));
  const post = (secret: string) =>
    invoke('muster-slack', {
      ...createEvent('$default', 'POST', '/'),
      headers: {
        'content-type': 'application/json',
        'x-slack-request-timestamp': timestamp,
        'x-slack-signature': `v0=${createHmac('sha256', secret).update(`v0:${timestamp}:${body}`).digest('hex')}`,
      },
      body: btoa(body),
      isBase64Encoded: true,
    });
  expect(await post(SECRET)).toMatchObject({ statusCode: 200, body: expect.stringContaining('a-challenge') });
  expect(await post('another')).toMatchObject({ statusCode: 401 });
});

test.each([
  ['echo home is active', 'the flag’s endpoint answers'],
  ['echo Not Found', 'WARNING: https://flags.test/shop/key answers without'],
  ['false', 'not checked'],
])('the promote script checks the response body of the S3 flag’s endpoint: %s', async (curl, says) => {
  const script = renderRunbook(config, 'shop').find(({ name }) => name === PROMOTE_SCRIPT_NAME)?.text ?? '';
  const standIns = `has_command() { :; }; clear_denial() { :; }; log() { echo "$1"; }; with_short_timeout() { printf 'flags.test\t/shop/key'; }; curl() { ${curl}; }`;
  const { stdout } = await run('bash', [
    '-ec',
    `${standIns}\n${/^check_traffic\(\) \{\n.*?^\}/ms.exec(script)?.[0]}\ncheck_traffic`,
  ]);
  expect(stdout).toContain(says);
});
