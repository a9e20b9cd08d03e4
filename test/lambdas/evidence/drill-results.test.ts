import { expect, test, vi } from 'vitest';
import { planDrill } from '../../../core/plan/drill.ts';
import { toStoredApp } from '../../../core/plan/terms.ts';
import { loadDrillResults, readReadinessWithDrills } from '../../../lambdas/evidence/drill-results.ts';
import {
  abortsOf,
  buildTopology,
  castVote,
  eventAt,
  getShop,
  listRequestEvents,
  TERMS,
  timeAt,
} from '../../core/fixture.ts';
import { createMemoryLedger } from '../memory-ledger.ts';
import { FORCED_PROMOTE, operationEnded } from '../reconciler/operations.ts';
import type { TimedEvent } from '../reconciler/set-up-reconciler.ts';

const planned = planDrill('shop', getShop(), buildTopology('healthy'));
if (!planned.ok) throw new Error(planned.failure.sentence);
const PLANS = { drill: planned.value, promote: FORCED_PROMOTE };

const ofStep = (type: string, data: object) => eventAt({ type, by: 'step', data } as never, 10);
const done = (step: string, results: Record<string, string>, more = {}) =>
  ofStep('step-done', {
    step,
    outcome: 'done',
    detail: '',
    data: { checks: Object.entries(results).map(([name, result]) => ({ name, result, says: 'seen', ...more })) },
  });
const health = (result: string, more = {}) => done('health-checks', { endpoint: result }, more);
const smoke = (result: string) => done('smoke-tests', { order: result });
const start = (result: string) => [
  ofStep('step-acting', {
    step: 'scale-test',
    act: { kind: 'set-capacity', service: { name: 'web' }, capacity: { desired: 1 } },
  }),
  done('scale-test', { web: result }),
];
const failed = (...events: TimedEvent[]) => [...events, operationEnded('failed', 20)];
const PASSED = [...start('pass'), health('pass'), smoke('pass'), operationEnded('succeeded', 20)];
const SMOKE_FAILED = failed(health('pass'), smoke('fail'));

function createHistory(app: object = {}) {
  const terms = { ...TERMS, app: toStoredApp({ ...getShop(), listener: undefined, ...app }) };
  const ledger = createMemoryLedger({ now: () => timeAt(0) });
  let count = 0;
  function add(events: readonly TimedEvent[], kind: keyof typeof PLANS = 'drill', version = 9) {
    count += 1;
    const operation = `${kind}-shop-${count}`;
    const stream = ledger.op(operation);
    ledger.put(ledger.app('shop'), { type: 'operation-started', by: 'ana', data: { operation, by: 'ana' } });
    for (const { event } of [...listRequestEvents(PLANS[kind].plan, PLANS[kind].facts, 'ana', terms), ...events])
      ledger.put(stream, event);
    ledger.streams.set(
      stream,
      (ledger.streams.get(stream) ?? []).map((one) => ({ ...one, event: { ...one.event, v: version } })),
    );
    return operation;
  }
  const read = async () => (await readReadinessWithDrills(ledger, 'shop')).drills;
  async function store() {
    const state = { passed: [], findings: [], told: [], drills: await loadDrillResults(ledger, 'shop') };
    ledger.put(ledger.ready('shop'), { type: 'readiness-changed', by: 'muster', data: { state } });
  }
  return { ledger, add, read, store, listFailures: async () => (await read())?.failures.map(({ name }) => name) };
}

test('a failure keeps the code of its check', async () => {
  const { add, read } = createHistory();
  add(failed(health('fail', { code: 'closed-target' })));
  expect((await read())?.failures).toMatchObject([{ name: 'health', code: 'closed-target' }]);
});

test.each<[string, string[], ...(readonly TimedEvent[])[]]>([
  ['each lasting step', ['web', 'health', 'order'], failed(...start('fail'), health('fail'), smoke('fail'))],
  [
    'failed replication and DNS',
    [],
    failed(done('check-database', { lag: 'fail' }), done('test-record', { name: 'fail' })),
  ],
  ['a closed listener', [], failed(health('fail', { cause: 'closed-listener' }), smoke('fail'))],
  ['a pass after a failure', [], SMOKE_FAILED, PASSED],
  ['a failure after a pass', ['order'], PASSED, SMOKE_FAILED],
  ['an unmeasured repeat', ['order'], SMOKE_FAILED, failed(smoke('not-measured'))],
  ['a repeat that never reaches the step', ['order'], SMOKE_FAILED, failed()],
  ['a removed smoke test', [], SMOKE_FAILED, failed(done('smoke-tests', { other: 'pass' }))],
  ['a removed scale test', [], failed(...start('fail')), failed(done('scale-test', {}))],
  [
    'a load balancer that has closed',
    ['health'],
    failed(health('fail')),
    failed(done('health-checks', { targets: 'not-measured' })),
  ],
])('the failures that stay open after %s are %j', async (_, names, ...drills) => {
  for (const isStored of [false, true]) {
    const { add, store, listFailures } = createHistory();
    for (const events of drills) {
      if (isStored) await store();
      add(events);
    }
    expect(await listFailures()).toEqual(names);
  }
});

test.each<[string, readonly TimedEvent[], boolean, boolean]>([
  ['passes', PASSED, true, true],
  ['starts no task', failed(done('scale-test', { bounds: 'pass' }), health('pass')), true, false],
  ['cannot start its tasks', failed(...start('fail'), health('pass')), true, false],
  ['lacks the writer, and passes a smoke test', failed(health('warn'), smoke('pass')), true, false],
  ['lacks the writer, and measures no smoke test', failed(health('warn'), smoke('not-measured')), false, false],
  ['measures no health', failed(...start('pass'), health('not-measured')), false, false],
])('a drill that %s proves only what it saw', async (_, events, ...expected) => {
  const { add, read } = createHistory();
  add(events);
  const results = await read();
  expect([results?.lastServed !== undefined, results?.lastStarted !== undefined]).toEqual(expected);
});

test('an aborted drill clears no failure', async () => {
  const { add, ledger, listFailures } = createHistory();
  add(SMOKE_FAILED);
  const id = add([smoke('pass'), operationEnded('aborted', 20)]);
  for (const { event } of abortsOf([], [castVote('ana', 'abort', 8, PLANS.drill.plan)]))
    ledger.put(ledger.abort(id), event);
  expect(await listFailures()).toEqual(['order']);
});

test('a promote is proof only if it was verified, and clears no failure', async () => {
  const { add, read } = createHistory();
  add(failed(smoke('fail')));
  add([ofStep('step-done', { step: 'verify', outcome: 'skipped' }), operationEnded('succeeded', 20)], 'promote');
  expect((await read())?.lastServed).toBeUndefined();
  add(
    [
      ofStep('step-done', { step: 'verify', outcome: 'done', data: { isClosed: true } }),
      operationEnded('succeeded', 20),
    ],
    'promote',
  );
  expect((await read())?.lastServed).toBeUndefined();
  add([done('verify', {}), operationEnded('succeeded', 20)], 'promote');
  expect(await read()).toMatchObject({ lastStarted: { kind: 'promote' }, failures: [{ name: 'order' }] });
});

test('passed and failed drills of version 9 count behind 60 later requests, before any hourly check', async () => {
  const { add, read } = createHistory();
  add(PASSED);
  add(SMOKE_FAILED);
  for (let count = 0; count < 60; count += 1) add([operationEnded('declined', 20)], 'promote');
  expect(await read()).toMatchObject({ lastStarted: { kind: 'drill' }, failures: [{ name: 'order' }] });
});

test('a drill that ends after the hourly check counts, and a stored one is not loaded again', async () => {
  const { add, ledger, listFailures, store } = createHistory();
  const id = add([smoke('fail')]);
  await store();
  ledger.put(ledger.op(id), operationEnded('failed', 20).event);
  expect(await listFailures()).toEqual(['order']);
  await store();
  const readAll = vi.spyOn(ledger, 'readAll');
  expect(await listFailures()).toEqual(['order']);
  expect(readAll).not.toHaveBeenCalled();
});

test('an unreadable drill is named until another passes', async () => {
  const { add, read, store } = createHistory();
  const id = add([smoke('fail')], 'drill', 99);
  await store();
  add(failed());
  expect((await read())?.unreadDrill).toBe(id);
  add(PASSED);
  expect((await read())?.unreadDrill).toBeUndefined();
});

test.each([
  [undefined, false],
  ['drill.example.com', true],
])('behind a listener with drill.host %s, a passed drill is proof: %s', async (host, isProof) => {
  const { add, read } = createHistory({ listener: {}, drill: { host } });
  add(PASSED);
  expect((await read())?.lastServed !== undefined).toBe(isProof);
});

test('a drill ends a promote’s shortage, although a smaller drill follows before the next hourly check', async () => {
  const { add, read, store } = createHistory();
  const shortages = [{ service: 'web', count: 5 }];
  add(
    failed(ofStep('step-looked', { step: 'scale-out', says: 'no capacity', shortages, failing: 'starts' })),
    'promote',
  );
  add(PASSED);
  await store();
  expect((await read())?.moveFailures).toMatchObject([{ step: 'scale-out', shortages }]);

  const act = { kind: 'set-capacity', service: { name: 'web' }, capacity: { desired: 5 } };
  add([ofStep('step-acting', { step: 'scale-test', act }), ...PASSED]);
  add(PASSED);
  expect((await read())?.moveFailures).toBeUndefined();
});
