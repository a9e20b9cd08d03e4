import { expect, test } from 'vitest';
import { SECRET_HEADER } from '../../../sandbox/application/admission.ts';
import { answer } from '../../../sandbox/application/answers.ts';
import { CDN_ADDRESS, createCdn } from '../../../sandbox/application/cdn.ts';
import { withFront, withSecretHeaders } from '../../../sandbox/explorer/settings/closed-settings.ts';
import { changeShop } from '../../../sandbox/rehearsal/scenarios/aws.ts';
import { byAccelerator } from '../../../sandbox/rehearsal/scenarios/switch-configs.ts';
import { createBareWorld, HOME } from './bare-world.ts';

const HOME_URL = 'https://198.51.100.10/healthz';
const CDN_URL = 'https://cdn.shop.example.com/healthz';
const headers = { [SECRET_HEADER.name]: SECRET_HEADER.value };

test('a restricted load balancer returns 403 unless a request uses the CDN or the secret header', async () => {
  const { get, pass } = createBareWorld({ closed: '403' }, (config) => withSecretHeaders(withFront(config)));
  await pass(60);
  expect((await get(HOME_URL)).status).toBe(403);
  expect((await get(HOME_URL, { headers })).status).toBe(200);
  expect((await get(CDN_URL)).status).toBe(200);
  const writeUrl = 'https://cdn.shop.example.com/muster/check-write';
  expect((await get(writeUrl, { method: 'POST' })).status).toBe(401);
  expect((await get(writeUrl, { method: 'POST', headers })).status).toBe(200);
});

test.each([
  ['an accelerator', 200, byAccelerator, {}],
  ['an accelerator with an allow-list', 403, byAccelerator, { isFrontClosed: true }],
  ['no accelerator', 403, undefined, {}],
] as const)(
  'with restricted load balancers and %s, the public host name returns %i',
  async (_, status, change, changes) => {
    const { get, pass } = createBareWorld({ closed: '403', ...changes }, change);
    await pass(90);
    expect((await get('https://shop.example.com/healthz')).status).toBe(status);
  },
);

test('connections to a firewalled, internal or failed load balancer are dropped, unlike those to a CDN', () => {
  const request = { method: 'GET', url: new URL(HOME_URL), headers: {}, body: new Uint8Array() };
  const askHome = ({ world }: ReturnType<typeof createBareWorld>) =>
    world.applications[0]?.application.hostAt(request.url.hostname)?.respond(request)?.status;
  const drops = ({ world }: ReturnType<typeof createBareWorld>, url = HOME_URL) =>
    world.network.timesOutInHandshake?.(new URL(url));
  const dropping = createBareWorld({ closed: 'drop' });
  expect([askHome(dropping), drops(dropping)]).toEqual([undefined, true]);
  const internal = createBareWorld({}, (config) =>
    changeShop(structuredClone(config), (shop) => {
      Object.assign(shop.traffic.home, { target: 'internal-shop-1.us-east-1.elb.amazonaws.com' });
      return shop;
    }),
  );
  expect([askHome(internal), drops(internal)]).toEqual([undefined, true]);
  const refusing = createBareWorld({ closed: '403' }, withFront);
  expect(askHome(refusing)).toBe(403);
  refusing.world.lose(HOME);
  expect([askHome(refusing), drops(refusing)]).toEqual([undefined, true]);
  expect(drops(refusing, `https://${CDN_ADDRESS}/`)).toBe(false);
});

test('the CDN caches GET errors for 10 s and times out on the origin after 30 s', () => {
  const origin: { now_s: number; status: number | undefined } = { now_s: 0, status: undefined };
  const cdn = createCdn({ now_ms: () => origin.now_s * 1000 }, true, () =>
    origin.status === undefined ? undefined : answer(origin.status, 'text/plain', ''),
  );
  const ask = (now_s: number, status: number | undefined, method = 'GET'): number | undefined => {
    Object.assign(origin, { now_s, status });
    return cdn({ method, path: '/' })?.status;
  };
  expect([ask(0, 200), ask(1, 503), ask(10, 200), ask(10, 200, 'POST'), ask(11, 200)]).toEqual([
    200, 503, 503, 200, 200,
  ]);
  expect([20, 49, 50, 60].map((now_s) => ask(now_s, undefined))).toEqual([undefined, undefined, 504, undefined]);
});

test('a health endpoint whose host differs from the DNS record is simulated as a CDN', () => {
  expect(createBareWorld({}, withFront).world.applications[0]?.application.hostAt(CDN_ADDRESS)).toBeDefined();
});
