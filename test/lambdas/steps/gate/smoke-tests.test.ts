import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { ApplicationConfig } from '../../../../core/base/config/schema.ts';
import type { Operation } from '../../../../core/operation/operation.ts';
import { listPageObjections } from '../../../../lambdas/steps/gate/smoke-tests.ts';
import { buildPlanAndFacts, getShop, timeAt } from '../../../core/fixture.ts';
import { createMemoryLedger, ENVIRONMENT } from '../../memory-ledger.ts';
import { fakeNetwork, stubNetwork } from '../../web.ts';
import { buildStepContext, stepDone } from '../fixture.ts';

const [HOME_IP, STANDBY_IP] = ['192.0.2.1', '192.0.2.2'];
const OBJECTION = ['The smoke test cart fails only in us-west-2 (Skip if it needs the writer)'];

const DEPENDENCIES = { environment: ENVIRONMENT, ledger: createMemoryLedger({ now: () => timeAt(100) }) };

const buildPage = (name: string, keys = {}) =>
  ({ kind: 'http', name, url: `https://shop.example.com/${name}`, status: 200, within_ms: 5_000, ...keys }) as const;

const buildApp = (smokeTests = [buildPage('cart')], keys: object = {}, host?: string): ApplicationConfig => ({
  ...getShop(),
  drill: { smokeTests, tables: [], buckets: [], ...(host && { host }) },
  ...keys,
});

function answerWith(atHome: number, inStandby: number): void {
  fakeNetwork.ask = ({ host }) => ({ status: host === HOME_IP ? atHome : inStandby });
}

function listObjections(app = buildApp(), change: (move: Operation) => Operation = (move) => move, isScaledOut = true) {
  const events = isScaledOut ? [stepDone('scale-out', 90)] : [];
  const context = buildStepContext('preflight', 100, { app, events, from: buildPlanAndFacts('healthy', { app }) });
  return listPageObjections({ ...context, ...DEPENDENCIES, operation: change(context.operation) });
}

beforeEach(() => {
  stubNetwork();
  fakeNetwork.resolve = (_, name) => [name === getShop().traffic.standby.target ? STANDBY_IP : HOME_IP];
  answerWith(200, 500);
});
afterEach(() => vi.restoreAllMocks());

test.each([
  [200, 500, OBJECTION],
  [200, 200, []],
  [500, 500, []],
  [403, 500, []],
  [200, 403, []],
  [200, 404, []],
  [200, 429, []],
])('judges a page that answers %i at home and %i in the standby', async (atHome, inStandby, objections) => {
  answerWith(atHome, inStandby);
  expect(await listObjections()).toEqual(objections);
});

test('a single error is forgiven', async () => {
  let count = 0;
  fakeNetwork.ask = ({ host }) => ({ status: host === STANDBY_IP && ++count === 1 ? 500 : 200 });
  expect([await listObjections(), count]).toEqual([[], 2]);
});

test('a move that also repairs a page is not held', async () => {
  fakeNetwork.ask = ({ host, path }) => ({ status: path === (host === HOME_IP ? '/help' : '/cart') ? 500 : 200 });
  expect(await listObjections(buildApp([buildPage('cart'), buildPage('help')]))).toEqual([]);
});

test.each([
  ['has another host', { url: 'https://test.example.com/cart' }],
  ['is the health endpoint', { url: getShop().verify.healthUrl }],
  ['may be slow', { within_ms: 5_001 }],
])('a smoke test is not sent if it %s', async (_, keys) => {
  expect([await listObjections(buildApp([buildPage('cart', keys)])), fakeNetwork.sent]).toEqual([[], []]);
});

test.each<[string, (move: Operation) => Operation]>([
  ['a rescue', (move) => ({ ...move, plan: { ...move.plan, forced: true } }) as Operation],
  ['an alert', (move) => ({ ...move, facts: { ...move.facts, alert: { since: '', isPartial: true } } }) as Operation],
])('no page is sent in %s', async (_, change) => {
  expect([await listObjections(buildApp(), change), fakeNetwork.sent]).toEqual([[], []]);
});

const LISTENER = { listener: { arn: 'arn:listener', page: true } };

test.each([
  ['accepts failed drills', { readiness: { leaveOut: [{ check: 'last-drill', why: 'agreed' }] } }],
  ['has a step that may open the standby', { steps: { ready: { title: 'Open', function: 'open' } } }],
  ['shows a maintenance page, and has no drill.host', LISTENER],
])('no page is sent if the team %s', async (_, keys) => {
  const context = buildStepContext('preflight', 100, {
    from: buildPlanAndFacts('healthy'),
    events: [stepDone('scale-out', 90)],
  });
  expect([
    await listPageObjections({ ...context, ...DEPENDENCIES, app: buildApp(undefined, keys) }),
    fakeNetwork.sent,
  ]).toEqual([[], []]);
});

test('behind a maintenance page, the standby is asked under drill.host', async () => {
  const context = buildStepContext('preflight', 100, {
    from: buildPlanAndFacts('healthy'),
    events: [stepDone('scale-out', 90)],
  });
  const app = buildApp(undefined, LISTENER, 'ready.example.com');
  expect(await listPageObjections({ ...context, ...DEPENDENCIES, app })).toEqual(OBJECTION);
  expect(fakeNetwork.sent.map(({ servername }) => servername)).toEqual([
    'ready.example.com',
    'ready.example.com',
    'shop.example.com',
  ]);
});

test('a page counts only once the cold services have started', async () => {
  const services = getShop().services.map((service) => ({ ...service, idle: { min: 0, desired: 0, max: 2 } }));
  const app = buildApp(undefined, { services });
  expect([await listObjections(app, undefined, false), await listObjections(app)]).toEqual([[], OBJECTION]);
});
