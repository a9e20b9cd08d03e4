import { expect, test, vi } from 'vitest';
import { unknown } from '../../../core/base/observed.ts';
import { getCopyFaultsStreamName } from '../../../core/evidence/known-faults.ts';
import type { resampleHome } from '../../../lambdas/plan/observe.ts';
import { queryReadiness } from '../../../lambdas/readiness/readiness.ts';
import { queryStatus } from '../../../lambdas/status/status.ts';
import { buildTestConfig, buildTopology, getShop, timeAt } from '../../core/fixture.ts';
import { buildShape } from '../../sim/stories/shape.ts';
import { createMemoryLedger, ENVIRONMENT } from '../memory-ledger.ts';

const scene = vi.hoisted(() => ({ topology: {}, recheckScopes: [] as (string | undefined)[] }));

// From its third check on, `resampleHome` yields a new observation in place of the first.
vi.mock('../../../lambdas/plan/observe.ts', () => ({
  observeTopology: async () => ({ ...buildTopology('lost'), ...scene.topology }),
  resampleHome: async function* (...args: Parameters<typeof resampleHome>) {
    scene.recheckScopes.push(args[4]?.dnsRecordScope);
    yield buildTopology('lost');
  },
}));
vi.mock('../../../lambdas/plan/observe-flag.ts', () => ({ observeFlag: async () => undefined }));
vi.mock('../../../lambdas/status/observe-details.ts', () => ({
  observeStatusDetails: async () => undefined,
}));

test('a status recheck still includes S3 replication failures', async () => {
  const app = { ...getShop(), data: [{ kind: 's3-bucket', home: 'files-a', standby: 'files-b' } as const] };
  const ledger = createMemoryLedger({ now: () => timeAt(0) });
  const faults = [{ kind: 'failed', says: '7 copies have failed' }] as const;
  ledger.put(ledger.watch(getCopyFaultsStreamName('shop')), {
    type: 'copy-faults-observed',
    by: 'muster:watch',
    data: { stores: [{ kind: 's3-bucket', name: 'files-a', faults }] },
  });
  const context = { config: { ...buildTestConfig(), applications: { shop: app } }, environment: ENVIRONMENT, ledger };
  const answers: string[] = [];
  for await (const { data } of queryStatus(context, { name: 'status', application: 'shop' }))
    answers.push(JSON.stringify(data));
  expect(answers.map((answer) => answer.includes(faults[0].says))).toEqual([true, true]);
});

test('a status recheck of several applications skips Route 53 to avoid throttling', async () => {
  const ledger = createMemoryLedger({ now: () => timeAt(0) });
  const applications = { shop: getShop(), till: getShop() };
  // One silent sample is no verdict yet.
  const { home } = buildTopology('lost');
  scene.topology = { home: { ...home, samples: home.samples.slice(0, 1) } };
  scene.recheckScopes = [];
  const context = { config: { ...buildTestConfig(), applications }, environment: ENVIRONMENT, ledger };
  for await (const _ of queryStatus(context, { name: 'status', application: undefined }));
  expect(scene.recheckScopes).toEqual(['none', 'none']);
});

test('a list still knows that Route 53 is silent after a third check', async () => {
  const ledger = createMemoryLedger({ now: () => timeAt(0) });
  const app = { ...getShop(), traffic: getShop(buildShape(['aurora', 'ecs', 'record'])).traffic };
  const { home } = buildTopology('lost');
  scene.topology = { home: { ...home, samples: home.samples.slice(0, 1) }, recordSets: unknown('no answer', 'silent') };
  const context = {
    config: { ...buildTestConfig(), applications: { shop: app, till: app } },
    environment: ENVIRONMENT,
    ledger,
  };
  const answers: string[] = [];
  for await (const { data } of queryStatus(context, { name: 'status', application: undefined }))
    answers.push(JSON.stringify(data));
  expect(answers.map((answer) => answer.includes('users-cannot-follow'))).toEqual([true, true]);
});

test('status and readiness call no application ready or armed while KMS does not sign', async () => {
  const ledger = {
    ...createMemoryLedger({ now: () => timeAt(0) }),
    testSigning: () => Promise.reject(new Error('HTTP 503')),
  };
  scene.topology = buildTopology('healthy');
  const armed = {
    ...buildTestConfig(),
    applications: { shop: { ...getShop(), armed: { veto_s: 60, maxLoss_s: 300 } } },
  };
  const context = { config: armed, environment: ENVIRONMENT, ledger };
  const texts: string[] = [];
  for await (const { text } of queryStatus(context, { name: 'status', application: 'shop' })) texts.push(text);
  for await (const { text } of queryReadiness(context, { name: 'readiness', application: 'shop' })) texts.push(text);
  expect(texts).toHaveLength(2);
  for (const text of texts) {
    expect(text).toContain('no move starts without that');
    expect(text).toMatch(/Armed.*KMS in us-west-2 does not sign/);
  }
});
