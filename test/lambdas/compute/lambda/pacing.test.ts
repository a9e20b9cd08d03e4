import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { Capacity } from '../../../../core/aws/capacity.ts';
import { withFunctionCounts } from '../../../../core/base/config/lambda-services.ts';
import { formatBakeEnd } from '../../../../core/slack/messages/adjustments.ts';
import { getBestEffortOptions } from '../../../../lambdas/base/client-options.ts';
import { toFailureCause, tryCall } from '../../../../lambdas/base/errors.ts';
import { sleep } from '../../../../lambdas/base/wait-budget.ts';
import { createCapacityClient, createStatusClient } from '../../../../lambdas/compute/capacity.ts';
import { setQuotaDeadline } from '../../../../lambdas/compute/lambda/pacing.ts';
import { fakeAws, timeoutError } from '../../aws.ts';

const STOP: Capacity = { min: undefined, desired: 0, max: undefined };
const OPTIONS = getBestEffortOptions({}, 3_000);
const home = createCapacityClient('us-east-2', 'home', OPTIONS);
let now_ms = Date.parse('2027-01-01T00:00:00Z');

beforeEach(() => {
  // The client remembers its last calls, so each test begins an hour later.
  now_ms += 3_600_000;
  vi.useFakeTimers({ now: now_ms });
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

/** Lambda answers in 60 ms. Calls that stop a function of `hanging` get no answer. */
function setUpLambda(serviceCount: number, functionCount = 30) {
  const [stopped, hanging] = [new Set<string>(), new Set<string>()];
  const times_ms: number[] = [];
  const answer =
    (isStop: boolean) =>
    async ({ FunctionName: name }: { FunctionName: string }) => {
      times_ms.push(Date.now());
      const hangs = isStop && hanging.has(name);
      await sleep(hangs ? 3_000 : 60);
      if (hangs) throw timeoutError();
      if (isStop) stopped.add(name);
      return stopped.has(name) ? { ReservedConcurrentExecutions: 0 } : {};
    };
  fakeAws({ GetFunctionConcurrency: answer(false), PutFunctionConcurrency: answer(true) });

  const services = Array.from({ length: serviceCount }, (_, nth) => {
    const place = { functions: Array.from({ length: functionCount }, (_, index) => `s${nth}-${index}`) };
    return withFunctionCounts({ kind: 'lambda', name: `s${nth}`, home: place, standby: place });
  });
  return { services, stopped, hanging, times_ms };
}
type Service = ReturnType<typeof setUpLambda>['services'][number];

/** Plays one run of the reconciler, and returns its seconds and results. */
async function playRun<T>(work: () => readonly Promise<T>[]): Promise<{ took_s: number; results: T[] }> {
  const start_ms = Date.now();
  setQuotaDeadline(start_ms + 54_000);
  const run = Promise.all(work()).then((results) => ({ results, took_s: (Date.now() - start_ms) / 1000 }));
  await vi.runAllTimersAsync();
  vi.setSystemTime(start_ms + 60_000);
  return run;
}

/** Returns whether the service was seen stopped. */
async function fence(service: Service, client = home): Promise<boolean> {
  const result = await tryCall(client.observeRemaining(service));
  if (result.ok && result.value.running > 0) await tryCall(client.set(service, STOP));
  return result.ok && result.value.running === 0;
}

test('twelve services of 30 functions are stopped in one run, and kept so within the rate limit', async () => {
  const { services, stopped, times_ms } = setUpLambda(12);
  const reconcile = async () => (await playRun(() => services.map((one) => fence(one)))).took_s;

  expect(await reconcile()).toBeLessThan(42);
  expect(stopped.size).toBe(360);
  expect(await reconcile()).toBeLessThan(8);

  // A deployment starts one function in the middle of a list.
  stopped.delete('s5-15');
  for (let minute = 0; minute < 10; minute += 1) await reconcile();
  expect(stopped.size).toBe(360);
  expect(times_ms.filter((at_ms, index) => at_ms - (times_ms[index - 11] ?? 0) < 1_000)).toEqual([]);
});

test.each([
  [20, 30, 2],
  [50, 30, 4],
  [100, 8, 3],
])('%i services of %i functions are stopped in %i runs, and then always seen so', async (count, size, runCount) => {
  const { services, stopped } = setUpLambda(count, size);

  for (let run = 0; run < runCount + 12; run += 1) {
    const { results, took_s } = await playRun(() => services.map((one) => fence(one)));
    expect(took_s).toBeLessThan(55);
    if (run >= runCount) expect([run, stopped.size, results.includes(false)]).toEqual([run, count * size, false]);
  }
});

test('a stop that no run remembers is confirmed over several runs, and never presumed', async () => {
  const { services, stopped } = setUpLambda(20);
  for (const name of services.flatMap((service) => service.home.functions)) stopped.add(name);
  stopped.delete('s19-15');

  const first = await playRun(() => services.map((one) => fence(one)));
  expect(first.results.at(-1)).toBe(false);
  await playRun(() => services.map((one) => fence(one)));
  expect(stopped.size).toBe(600);
});

test('services whose stop keeps failing keep no other from its turn', async () => {
  const { services, stopped, hanging } = setUpLambda(20);
  for (let nth = 0; nth < 19; nth += 1) hanging.add(`s${nth}-29`);

  for (let run = 0; run < 2; run += 1) await playRun(() => services.map((one) => fence(one)));
  expect(stopped.size).toBe(600 - 19);
});

test('two regions share no quota', async () => {
  const { services, stopped } = setUpLambda(24);
  const other = createCapacityClient('eu-west-1', 'home', OPTIONS);

  await playRun(() => services.map((one, nth) => fence(one, nth % 2 === 0 ? home : other)));
  expect(stopped.size).toBe(720);
});

test('a silent region costs one call for each service', async () => {
  const { services } = setUpLambda(100, 8);
  vi.restoreAllMocks();
  const calls = fakeAws({ GetFunctionConcurrency: timeoutError() });

  await playRun(() => services.map((one) => fence(one)));
  expect(calls).toHaveLength(100);
});

test('a start is not complete while a function is unread, however many services wait', async () => {
  const { services, stopped } = setUpLambda(20);
  for (let nth = 0; nth < 20; nth += 1) stopped.add(`s${nth}-${nth + 9}`);
  const readAll = async () =>
    (await playRun(() => services.map((one) => tryCall(home.observeToStart(one, 'count'))))).results.map((result) =>
      result.ok ? result.value.running : result.failure.kind,
    );

  const [first, second] = [await readAll(), await readAll()];
  expect(new Set(first)).toEqual(new Set([29, 'throttled']));
  expect(first.filter((count, nth) => count !== 29 && second[nth] !== 29)).toEqual([]);
});

test('a status reads every function of the services that fit, and says how many others it has not read', async () => {
  const { services, stopped } = setUpLambda(2, 8);
  stopped.add('s0-5').add('s1-5');
  const client = createStatusClient('us-east-2', 'home', OPTIONS);

  const [fitting, sampled] = (await playRun(() => services.map((one) => client.observe(one)))).results;
  expect([fitting?.running, fitting?.unreadCount, sampled?.unreadCount]).toEqual([7, undefined, 5]);
});

test('a start that gets no turn is no task for people, and costs the next run no second reading', async () => {
  const { services, stopped } = setUpLambda(10);
  for (const name of services.flatMap((service) => service.home.functions)) stopped.add(name);
  const readAll = () => playRun(() => services.map((one) => home.observeToStart(one, 'all')));
  await readAll();

  const start = (service: Service) => sleep(40_000).then(() => tryCall(home.set(service, { ...STOP, desired: 30 })));
  const { results } = await playRun(() => services.map(start));
  const [resource, region] = [{ kind: 'lambda', name: 'api' } as const, 'us-east-2'];
  const left = results.flatMap((one) => (one.ok ? [] : { resource, region, why: toFailureCause(one.failure) }));
  expect(formatBakeEnd({ region, done: [], left, isRestart: true })).toMatch(/users\. Still to follow: .*follow later/);

  expect((await readAll()).took_s).toBeLessThan(8);
});
