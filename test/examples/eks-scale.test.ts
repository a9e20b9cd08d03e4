import { spawnSync } from 'node:child_process';
import { createHash, createHmac } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { SignatureV4 } from '@smithy/signature-v4';
import { afterAll, beforeAll, beforeEach, expect, test, vi } from 'vitest';

const { handler } = await import(new URL('../../examples/eks-scale.mjs', import.meta.url).href);

const DEPLOYMENT = '/apis/apps/v1/namespaces/shop/deployments/web';
const AUTOSCALER = '/apis/autoscaling/v2/namespaces/shop/horizontalpodautoscalers/web';
const CREDENTIALS = { accessKeyId: 'AKIDEXAMPLE', secretAccessKey: 'secret', sessionToken: 'to/ken+=' };
const RUN = { version: 1, do: 'run' };

/** A key and its certificate. */
const pem = spawnSync(
  'openssl',
  'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout - -subj /CN=mock -addext subjectAltName=IP:127.0.0.1'.split(
    ' ',
  ),
  { encoding: 'utf8' },
).stdout;

/** The mock of the Kubernetes API. */
let server: Server | undefined;
let objects: Record<string, { spec: object; status?: object }>;
let patched: string[];
let refusal: number | undefined;
let token: string;

beforeAll(async () => {
  if (!pem) return;
  server = createServer({ key: pem, cert: pem }, async (request, response) => {
    const { url = '', method, headers } = request;
    const [object, body] = [objects[url], await text(request)];
    token = headers.authorization ?? '';
    if (refusal !== undefined || object === undefined)
      return void response.writeHead(refusal ?? 404).end('{"kind":"Status","message":"not for you"}');
    if (method === 'PATCH' && headers['content-type'] === 'application/merge-patch+json') {
      patched.push(url);
      Object.assign(object.spec, JSON.parse(body).spec);
    }
    response.end(JSON.stringify(object));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const environment = {
    CLUSTER: 'shop',
    ENDPOINT: `https://127.0.0.1:${(server.address() as AddressInfo).port}`,
    CA: btoa(pem),
    WORKLOADS: JSON.stringify([{ namespace: 'shop', deployment: 'web', autoscaler: 'web', active: 6, idle: 1 }]),
    AWS_REGION: 'us-west-2',
    AWS_ACCESS_KEY_ID: CREDENTIALS.accessKeyId,
    AWS_SECRET_ACCESS_KEY: CREDENTIALS.secretAccessKey,
    AWS_SESSION_TOKEN: CREDENTIALS.sessionToken,
  };
  for (const [name, value] of Object.entries(environment)) vi.stubEnv(name, value);
});
afterAll(() => {
  vi.unstubAllEnvs();
  server?.close();
});
beforeEach(({ skip }) => {
  if (!pem) skip('NOT CHECKED: openssl is not installed');
  objects = {
    [DEPLOYMENT]: { spec: { replicas: 1 }, status: { readyReplicas: 1 } },
    [AUTOSCALER]: { spec: { minReplicas: 1, maxReplicas: 4 } },
  };
  [patched, refusal] = [[], undefined];
});

test('raises the minimum and then the replicas, once, and answers again until the pods are ready', async () => {
  expect(await handler(RUN)).toEqual({ status: 'again', detail: 'web: 1 of 6 pods are ready' });
  expect(objects).toMatchObject({
    [DEPLOYMENT]: { spec: { replicas: 6 } },
    [AUTOSCALER]: { spec: { minReplicas: 6, maxReplicas: 6 } },
  });
  objects[DEPLOYMENT] = { spec: { replicas: 6 }, status: { readyReplicas: 6 } };
  expect(await handler(RUN)).toEqual({ status: 'done', detail: 'web: 6 of 6 pods are ready' });
  expect(patched).toEqual([AUTOSCALER, DEPLOYMENT]);
});

test('lowers nothing that people have raised', async () => {
  objects = {
    [DEPLOYMENT]: { spec: { replicas: 9 }, status: {} },
    [AUTOSCALER]: { spec: { minReplicas: 8, maxReplicas: 20 } },
  };
  expect(await handler(RUN)).toEqual({ status: 'again', detail: 'web: 0 of 6 pods are ready' });
  expect(patched).toEqual([]);
});

test('the weekly call that keeps it awake changes nothing', async () => {
  expect([await handler({ wake: true }), patched]).toEqual([{ status: 'done' }, []]);
});

test('an undo sets the idle capacity', async () => {
  await handler(RUN);
  expect(await handler({ ...RUN, do: 'undo' })).toMatchObject({ status: 'done' });
  expect(objects).toMatchObject({
    [DEPLOYMENT]: { spec: { replicas: 1 } },
    [AUTOSCALER]: { spec: { minReplicas: 1 } },
  });
});

test.each([
  [401, 'failed'],
  [404, 'failed'],
  [429, 'again'],
  [503, 'again'],
])('HTTP %i is %s', async (code, status) => {
  refusal = code;
  expect(await handler(RUN)).toEqual({ status, detail: `GET ${AUTOSCALER}: HTTP ${code} not for you` });
});

test('its token has the signature that AWS’s signer makes', async () => {
  await handler(RUN);
  const url = new URL(Buffer.from(token.replace('Bearer k8s-aws-v1.', ''), 'base64url').toString());
  class Sha256 {
    readonly #hash;
    constructor(secret?: unknown) {
      this.#hash = secret === undefined ? createHash('sha256') : createHmac('sha256', secret as Uint8Array);
    }
    update(data: unknown) {
      this.#hash.update(data as Uint8Array);
    }
    async digest() {
      return this.#hash.digest();
    }
  }
  const signingDate = url.searchParams.get('X-Amz-Date')?.replace(/(....)(..)(..)T(..)(..)/, '$1-$2-$3T$4:$5:') ?? '';
  const { query } = await new SignatureV4({
    service: 'sts',
    region: 'us-west-2',
    credentials: CREDENTIALS,
    sha256: Sha256,
  }).presign(
    {
      ...{ method: 'GET', protocol: 'https:', hostname: url.host, path: '/' },
      headers: { host: 'sts.us-west-2.amazonaws.com', 'x-k8s-aws-id': 'shop' },
      query: { Action: 'GetCallerIdentity', Version: '2011-06-15' },
    },
    { expiresIn: 60, signingDate: new Date(signingDate) },
  );
  expect(Object.fromEntries(url.searchParams)).toEqual(query);
});
