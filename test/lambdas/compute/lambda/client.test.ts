import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { type Capacity, planCapacityRaise, planServiceStop, toCapacity } from '../../../../core/aws/capacity.ts';
import { withFunctionCounts } from '../../../../core/base/config/lambda-services.ts';
import { fillMissingValues, getPreviousCapacity } from '../../../../core/operation/undo.ts';
import { getBestEffortOptions } from '../../../../lambdas/base/client-options.ts';
import { createLambdaClient } from '../../../../lambdas/compute/lambda/client.ts';
import { clientError, fakeAws, timeoutError } from '../../aws.ts';

const STOP: Capacity = { min: undefined, desired: 0, max: undefined };
const START: Capacity = { ...STOP, desired: 1 };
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

async function settle<T>(pending: Promise<T>): Promise<T> {
  pending.catch(() => undefined);
  await vi.runAllTimersAsync();
  return pending;
}

/** Returns Lambda's reservations, the errors that it answers by function, and the times of its calls. */
function setUpLambda() {
  const reservations = new Map<string, number | undefined>();
  const errors = new Map<string, Error>();
  const times_ms: number[] = [];
  type Input = { FunctionName: string; ReservedConcurrentExecutions?: number };
  const answer = (isChange: boolean) => (input: Input) => {
    const { FunctionName: name } = input;
    times_ms.push(Date.now());
    if (!reservations.has(name)) return clientError('ResourceNotFoundException');
    if (isChange && errors.has(name)) return errors.get(name) ?? {};
    if (isChange) reservations.set(name, input.ReservedConcurrentExecutions);
    return { ReservedConcurrentExecutions: reservations.get(name) };
  };
  fakeAws({
    GetFunctionConcurrency: answer(false),
    PutFunctionConcurrency: answer(true),
    DeleteFunctionConcurrency: answer(true),
    ListProvisionedConcurrencyConfigs: {},
  });

  const addService = (count: number, prefix = 'f') => {
    const functions = Array.from({ length: count }, (_, index) => `${prefix}${index}`);
    for (const name of functions) reservations.set(name, name === 'f1' ? 40 : undefined);
    const home = { functions, reserved: { f1: 40 } };
    const service = withFunctionCounts({ kind: 'lambda', name: 'api', home, standby: { functions: ['other'] } });
    return { service, client: createLambdaClient(service, 'us-east-2', 'home', getBestEffortOptions({}, 3_000)) };
  };
  const listStopped = (): string[] => [...reservations].flatMap(([name, value]) => (value === 0 ? name : []));
  return { reservations, errors, times_ms, addService, listStopped };
}

test('every mix of stopped functions is finished by a stop and by a start, and restored by an undo', async () => {
  const { reservations, addService, listStopped } = setUpLambda();
  const { client, service } = addService(5);
  const apply = (capacity: Capacity | undefined) => capacity && settle(client.set(capacity));

  for (let mix = 0; mix < 2 ** 5; mix += 1) {
    const stopped = service.home.functions.filter((_, index) => mix & (1 << index));
    for (const name of stopped) reservations.set(name, 0);
    const before = await settle(client.observe('left'));
    expect(before.running).toBe(5 - stopped.length);

    await apply(planServiceStop(before, []));
    expect(listStopped()).toHaveLength(5);
    await apply(toCapacity(before));
    expect(listStopped()).toEqual(stopped);
    await apply(planCapacityRaise(before, service.active));
    expect([...reservations.values()]).toEqual([undefined, 40, undefined, undefined, undefined]);
  }
});

test('the undo of a stop that took two tries starts every function', async () => {
  const { errors, addService, listStopped } = setUpLambda();
  const { client } = addService(8);
  const tryStop = async () => {
    const before = toCapacity(await settle(client.observe('left')));
    await settle(client.set(STOP)).catch(() => undefined);
    return { resource: { kind: 'lambda', name: 'api' }, region: 'us-east-2', before, after: STOP } as const;
  };

  errors.set('f2', timeoutError());
  const first = await tryStop();
  expect(listStopped()).not.toContain('f7');
  errors.clear();
  const second = await tryStop();
  expect(listStopped()).toHaveLength(8);

  await settle(client.set(getPreviousCapacity(fillMissingValues(first, second))));
  expect(listStopped()).toEqual([]);
});

test.each([
  ['stop', STOP, 1],
  ['start', START, 0],
])('a sample never takes an interrupted %s for a finished one', async (_, capacity, previousCount) => {
  const { errors, addService, listStopped } = setUpLambda();
  const { client } = addService(12);
  await settle(client.set({ ...STOP, desired: previousCount }));

  errors.set('f6', timeoutError());
  await expect(settle(client.set(capacity))).rejects.toThrow('no answer');

  const running = 12 - listStopped().length;
  expect(await settle(client.observe('count'))).toMatchObject({ running });
  expect(await settle(client.observeInBatch(new Map()))).toMatchObject({ running });
});

test('a function that Lambda refuses to stop is reported, and the others are stopped', async () => {
  const { errors, addService, listStopped } = setUpLambda();
  const { client } = addService(8);
  errors.set('f0', clientError('InvalidParameterValueException'));

  await expect(settle(client.set(STOP))).rejects.toThrow('InvalidParameterValueException');
  expect(listStopped()).toHaveLength(7);
  expect(await settle(client.observe('left'))).toMatchObject({ running: 1 });
});

test('a deleted function does not keep the others from being stopped and started', async () => {
  const { reservations, addService, listStopped } = setUpLambda();
  const { client } = addService(3);
  reservations.delete('f0');

  expect(await settle(client.observe('all'))).toMatchObject({ running: 2, stoppedParts: [] });
  await settle(client.set(STOP));
  expect(await settle(client.observe('left'))).toMatchObject({ running: 0 });
  await settle(client.set(START));
  expect(listStopped()).toEqual([]);
});

test('a start keeps a reservation that people have raised', async () => {
  const { reservations, addService } = setUpLambda();
  const { client } = addService(2);
  reservations.set('f0', 0).set('f1', 400);

  await settle(client.set(START));
  expect([...reservations.values()]).toEqual([undefined, 400]);
});

test('the watch reads one function of a running service, and two of a stopped one', async () => {
  const { times_ms, addService } = setUpLambda();
  const { client } = addService(30);
  const countCalls = async (): Promise<number> => {
    times_ms.length = 0;
    await settle(client.observeInBatch(new Map()));
    return times_ms.length;
  };

  expect(await countCalls()).toBe(1);
  await settle(client.set(STOP));
  expect(await countCalls()).toBe(2);
});
