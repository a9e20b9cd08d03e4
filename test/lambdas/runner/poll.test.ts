import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { createStreamNames } from '../../../core/base/streams.ts';
import type { LedgerRecord, NewEvent } from '../../../core/events/events.ts';
import { scaleOut as definition } from '../../../core/steps/scale-out/definition.ts';
import type { Ledger } from '../../../lambdas/ledger/ledger.ts';
import type { PollDependencies } from '../../../lambdas/runner/dependencies.ts';
import { pollStep } from '../../../lambdas/runner/poll.ts';
import type { Step } from '../../../lambdas/runner/step.ts';
import { PUT_FLAG } from '../../core/acts.ts';
import {
  buildPlanAndFacts,
  buildTestConfig,
  castVote,
  chainEvents,
  eventAt,
  listRequestEvents,
  OPERATION_ID,
  START_TIME,
} from '../../core/fixture.ts';

type Timed = ReturnType<typeof eventAt>;
const SET = { action: 'x', act: PUT_FLAG } as const;
const from = buildPlanAndFacts();
const START_S = 100;
const yes: Timed = eventAt(
  {
    type: 'approval-decided',
    by: 'muster',
    data: { round: 1, decision: 'approved', by: ['ana', 'bo'], votes: { seq: 0, mac: '' } },
  },
  60,
);

/** One invocation at second 100, in a time that only `sleep` moves. `at`: what others do at a second. */
function invocation(at: Readonly<Record<number, (append: (stream: string, event: NewEvent) => void) => void>> = {}) {
  let second = START_S;
  let reads = 0;
  const looks: number[] = [];
  const streams = new Map<string, Timed[]>([
    [`op#us-west-2#${OPERATION_ID}`, [...listRequestEvents(from.plan, from.facts), yes]],
    [`vote#us-west-2#${OPERATION_ID}`, [castVote('bo', 'approve', 59, from.plan)]],
  ]);
  const put = (stream: string, event: NewEvent): void => {
    streams.set(stream, [...(streams.get(stream) ?? []), eventAt(event, second)]);
  };
  const read = async (stream: LedgerRecord['event']['stream']) => chainEvents(stream, streams.get(stream) ?? []);
  const ledger: Ledger = {
    ...createStreamNames('us-west-2'),
    read,
    readAll: (all) => {
      reads += 1;
      return Promise.all(all.map(read));
    },
    testSigning: async () => undefined,
    hasValidMac: async () => true,
    readNewest: async (stream, count) => (await read(stream)).slice(-count),
    append: async (stream, decide) => {
      const event = await decide(await read(stream));
      if (event !== undefined) put(stream, event);
      const records = await read(stream);
      return { records, appended: event === undefined ? undefined : records.at(-1) };
    },
  };
  const world = {
    config: buildTestConfig(),
    ledger,
    getNow_ms: () => Date.parse(START_TIME) + second * 1000,
    sleep: async (delay_ms: number) => {
      const before = second;
      second += delay_ms / 1000;
      for (const [when, act] of Object.entries(at)) {
        if (Number(when) > before && Number(when) <= second) act(put);
      }
    },
    getRandom: () => 0.5,
    createNonce: () => 'n0nce',
  } as unknown as PollDependencies;
  const step = (doneAt_s: number, more: Partial<Step<null, string>> = {}): Step<null, string> => ({
    definition,
    getTimeLimit_s: () => 3_600,
    atLimit: 'pause',
    pollInterval_s: 1,
    observe: async () => {
      looks.push(second);
      return null;
    },
    decide: () =>
      second >= doneAt_s ? { do: 'done', outcome: 'done', detail: 'seen' } : { do: 'wait', why: 'it is under way' },
    perform: () => Promise.resolve(),
    ...more,
  });
  const run = (of: Step<null, string>) => pollStep(of, { operation: OPERATION_ID, step: 'scale-out' }, world);
  return { run, step, looks, sleep: world.sleep, reads: () => reads, second: () => second };
}

test('a polling step sees completion within a second, without returning to the state machine', async () => {
  const { run, step, looks } = invocation();
  expect(await run(step(START_S + 31))).toEqual({ status: 'done', wait_s: 1 });
  expect(looks.at(-1)).toBe(START_S + 31);
  expect(looks).toHaveLength(32);
});

test('a step polls for less than a minute, and is then invoked again at once', async () => {
  const { run, step, second } = invocation();
  expect(await run(step(START_S + 3_000))).toEqual({ status: 'again', wait_s: 1 });
  expect(second() - START_S).toBeGreaterThan(45);
  expect(second() - START_S).toBeLessThanOrEqual(50);
});

test.each([
  ['the ledger has new events in every pause', 0, 53],
  ['every check takes 45 s, too', 45, 95],
])('an invocation ends in time although %s', async (_, check_s, within_s) => {
  const looked = { type: 'step-looked', by: 'step:fence', data: { step: 'fence', says: 'it drains' } } as const;
  const seconds = Array.from({ length: 300 }, (_, nth) => START_S + 1 + 2 * nth);
  const { run, step, second, sleep } = invocation(
    Object.fromEntries(seconds.map((at) => [at, (put) => put(`op#us-west-2#${OPERATION_ID}`, looked)])),
  );
  const observe = () => sleep(1000 * check_s).then(() => null);
  expect(await run(step(START_S + 3_000, { pollInterval_s: 5, observe }))).toMatchObject({ status: 'again' });
  expect(second() - START_S).toBeLessThanOrEqual(within_s);
});

test('the ledger is read every two seconds, not at each poll', async () => {
  const { run, step, looks, reads } = invocation();
  await run(step(START_S + 40));
  expect(looks).toHaveLength(41);
  expect(reads()).toBeLessThanOrEqual(24);
});

test.each([110, 111, 112, 113])('an abort at second %i is obeyed within 3 s', async (when) => {
  const { run, step, second, looks } = invocation({
    [when]: (put) =>
      put(`abort#us-west-2#${OPERATION_ID}`, {
        type: 'abort-accepted',
        by: 'bo',
        data: { identity: 'bo', slackUser: 'U0BO', click: 'c1', reason: 'home is back' },
      }),
  });
  expect(await run(step(START_S + 45))).toMatchObject({ status: 'stop' });
  expect(second() - when).toBeLessThanOrEqual(3);
  expect(looks.at(-1)).toBeLessThanOrEqual(when + 3);
});

test('a polling step stops when its operation ends', async () => {
  const { run, step, second } = invocation({
    [110]: (put) =>
      put(`op#us-west-2#${OPERATION_ID}`, {
        type: 'operation-ended',
        by: 'step:close',
        data: { outcome: 'failed', why: 'so it went' },
      }),
  });
  expect(await run(step(START_S + 45))).toMatchObject({ status: 'stop' });
  expect(second()).toBeLessThanOrEqual(113);
});

test('a polling step does not repeat a change that AWS does not show yet', async () => {
  const { run, step, looks } = invocation();
  const made: string[] = [];
  await run(
    step(0, {
      decide: (_, { state }) =>
        state?.acts.length ? { do: 'wait', why: 'it may not show yet' } : { do: 'change', changes: [SET] },
      perform: async (action) => {
        made.push(action);
      },
    }),
  );
  expect(looks.length).toBeGreaterThan(40);
  expect(made).toEqual(['x']);
});

test('a paused step leaves the waiting to the state machine', async () => {
  const { run, step, looks } = invocation();
  const result = await run(step(0, { decide: () => ({ do: 'pause', why: 'only people can tell' }) }));
  expect(result.status).toBe('again');
  expect(looks).toHaveLength(1);
});

describe('polling with other operations running', () => {
  const counted = (inFlight: number) => (put: (stream: string, event: NewEvent) => void) =>
    put(`op#us-west-2#${OPERATION_ID}`, { type: 'operations-counted', by: 'muster:reconciler', data: { inFlight } });

  test.each([
    [1, 1],
    [16, 2],
    [128, 16],
  ])('with %i operations, a step polls every %i s', async (inFlight, every_s) => {
    const { run, step, looks } = invocation({ [START_S + 1]: counted(inFlight) });
    await run(step(START_S + 3_000));
    const later = looks.filter((second) => second > START_S + 5);
    for (const [index, second] of later.slice(1).entries()) {
      expect(second - (later[index] ?? 0)).toBeCloseTo(every_s, 5);
    }
    expect(later.length).toBeGreaterThan(1);
  });

  test('the polling interval also applies across Lambda invocations', async () => {
    const { run, step, looks } = invocation({ [START_S + 1]: counted(128) });
    await run(step(START_S + 3_000));
    const first = looks.length;
    await run(step(START_S + 3_000));
    expect((looks[first] ?? 0) - (looks[first - 1] ?? 0)).toBeGreaterThanOrEqual(15);
  });

  test.each([130, 131, 133])('an abort at second %i stops a slowly polling step within 3 s', async (when) => {
    const { run, step, second } = invocation({
      [START_S + 1]: counted(128),
      [when]: (put) =>
        put(`abort#us-west-2#${OPERATION_ID}`, {
          type: 'abort-accepted',
          by: 'bo',
          data: { identity: 'bo', slackUser: 'U0BO', click: 'c1', reason: 'home is back' },
        }),
    });
    expect(await run(step(START_S + 3_000))).toMatchObject({ status: 'stop' });
    expect(second() - when).toBeLessThanOrEqual(3);
  });

  test('a throttled poll backs off, and then returns to the usual interval', async () => {
    const { run, step, looks } = invocation();
    const throttled = Object.assign(new Error('Rate exceeded'), { name: 'ThrottlingException', $metadata: {} });
    await run(
      step(START_S + 40, {
        observe: async () => {
          looks.push(looks.length);
          if (looks.length <= 3) throw throttled;
          return null;
        },
      }),
    );
    expect(looks.length).toBeGreaterThan(15);
    // Half a draw: 1.9 s, and twice the most that a step may wait for which users wait, instead of one a second.
    expect(looks.length).toBeLessThan(36);
  });

  test('a polling step refreshes its full observation only every 10 s', async () => {
    const { run, step } = invocation();
    const whole: number[] = [];
    let count = 0;
    await run(
      step(START_S + 30, {
        observe: async (_, last) => {
          count += 1;
          if (last === undefined) whole.push(count);
          return null;
        },
      }),
    );
    // The first look of all is not kept: it wrote that the step began.
    expect(whole).toEqual([1, 2, 12, 22]);
  });
});

test('an invocation stops waiting for a check after 100 s', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const { run, step, sleep } = invocation();
  const onEnd = vi.fn();
  const running = run(step(0, { observe: () => new Promise(() => undefined) })).then(onEnd);
  await vi.advanceTimersByTimeAsync(99_000);
  expect(onEnd).not.toHaveBeenCalled();
  await sleep(100_000);
  await vi.advanceTimersByTimeAsync(6_000);
  expect(onEnd).toHaveBeenCalledWith(expect.objectContaining({ status: 'again' }));
  await running;
});

test('a change that follows a late, slow check is left to the next invocation', async () => {
  const { run, step, second, sleep } = invocation();
  const perform = vi.fn(async () => undefined);
  const slow = step(0, {
    observe: () => sleep(40_000).then(() => null),
    decide: (_, { state }) =>
      second() < START_S + 60 || state?.acts.length
        ? { do: 'wait', why: 'it is under way' }
        : { do: 'change', changes: [SET] },
    perform,
  });
  expect(await run(slow)).toMatchObject({ status: 'again' });
  expect(perform).not.toHaveBeenCalled();
  await run(slow);
  expect(perform).toHaveBeenCalledOnce();
});

test('of two changes in a row after slow checks, only the first may start late', async () => {
  const { run, step, sleep } = invocation();
  const perform = vi.fn(async () => undefined);
  const slow = step(0, {
    observe: () => sleep(60_000).then(() => null),
    decide: () => ({ do: 'change', changes: [SET] }),
    perform,
  });
  expect(await run(slow)).toMatchObject({ status: 'again' });
  expect(perform).toHaveBeenCalledOnce();
});
