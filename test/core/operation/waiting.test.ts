import { describe, expect, test } from 'vitest';
import type { NewEvent } from '../../../core/events/events.ts';
import {
  getAgeAndRetries,
  getCrashBackoff_s,
  getMinInvocationInterval_s,
  getPausedPollInterval_s,
  getPollInterval_s,
  getStepElapsed_s,
  getStepInterval_s,
  scaleWaitByOpenSteps_s,
} from '../../../core/operation/waiting.ts';
import { approvedOperation, buildPlanAndFacts, eventAt, foldEvents, listRequestEvents, timeAt } from '../fixture.ts';
import { buildFailbackPlanAndFacts } from '../way-home.ts';

const ms = (seconds: number): number => Date.parse(timeAt(seconds));
const HOUR_S = 3_600;

test('a waiting step polls often at first, then backs off to at most 20 s', () => {
  const waits = Array.from({ length: 360 }, (_, tens) => getPollInterval_s(tens * 10));
  expect(waits[0]).toBeLessThanOrEqual(2);
  expect(waits).toEqual([...waits].sort((a, b) => a - b));
  expect(waits.every((wait) => Number.isInteger(wait) && wait >= 1)).toBe(true);
  expect(waits.at(-1)).toBe(20);
});

test.each([
  [0, 5],
  [119, 5],
  [120, 10],
  [600, 20],
  [1_799, 20],
  [1_800, 60],
  [80_000, 60],
])('a step that has been paused for %i s polls for a decision every %i s', (paused_s, every_s) => {
  expect(getPausedPollInterval_s(paused_s)).toBe(every_s);
});

describe('the minimum interval between step invocations', () => {
  test.each([
    [0, 0, 1],
    [HOUR_S - 1, 5, 1],
    [HOUR_S, 0, 60],
    [4 * HOUR_S, 0, 300],
    [8 * HOUR_S, 0, 600],
    [24 * HOUR_S, 0, 900],
    [0, 6, 20],
    [0, 21, 60],
    [4 * HOUR_S, 1_000, 300],
  ])('%i s after the approval and with %i retries, invocations are at least %i s apart', (age_s, retries, least_s) => {
    expect(getMinInvocationInterval_s({ age_s, retryCount: retries })).toBe(least_s);
  });

  test.each([
    [0, 60],
    [HOUR_S, 240],
    [4 * HOUR_S, 600],
    [8 * HOUR_S, 1_200],
    [24 * HOUR_S, 1_800],
  ])('%i s after the approval, a crashed function is invoked again after %i s', (age_s, wait_s) => {
    expect(getCrashBackoff_s({ age_s, retryCount: 0 })).toBe(wait_s);
  });
});

test('with more than two open steps, each is invoked less often to save execution history', () => {
  const { plan, facts } = buildPlanAndFacts();
  const begun = (...steps: readonly ('fence' | 'scale-out' | 'verify' | 'switch-traffic')[]) =>
    foldEvents([
      ...listRequestEvents(plan, facts),
      ...steps.map((step) =>
        eventAt({ type: 'step-started', by: `step:${step}`, data: { step, region: 'us-west-2' } }, 70),
      ),
    ]);
  const two = begun('fence', 'scale-out');
  const four = begun('fence', 'scale-out', 'verify', 'switch-traffic');
  expect([1, 60, 600].map((wait_s) => scaleWaitByOpenSteps_s(wait_s, two))).toEqual([1, 60, 600]);
  expect([1, 60, 600].map((wait_s) => scaleWaitByOpenSteps_s(wait_s, four))).toEqual([1, 120, 1_200]);
});

describe('the age and retry count that pace an operation', () => {
  const resumed = (step: 'verify' | 'scale-out', seconds: number) =>
    eventAt(
      { type: 'step-resumed', by: 'chen', data: { step, choice: 'retry', by: 'chen' } } satisfies NewEvent,
      seconds,
    );

  test('an operation’s age counts from its first approval, or from the request until then', () => {
    const { plan, facts } = buildPlanAndFacts();
    expect(getAgeAndRetries(foldEvents(listRequestEvents(plan, facts)), ms(105)).age_s).toBe(100);
    expect(getAgeAndRetries(approvedOperation(), ms(160)).age_s).toBe(100);
  });

  test('another approval or a Retry does not reset an operation’s age', () => {
    const { plan, facts } = buildPlanAndFacts();
    const ask = { round: 2, planHash: 'x', deadline: timeAt(9_000), why: 'stuck', plan, facts, nonce: 'n' };
    const again = approvedOperation([
      eventAt({ type: 'approval-asked', by: 'muster', data: ask }, 5_000),
      eventAt(
        {
          type: 'approval-decided',
          by: 'muster',
          data: { round: 2, decision: 'approved', by: ['bo'], votes: { seq: 0, mac: '' } },
        },
        6_000,
      ),
      resumed('verify', 6_100),
    ]);
    expect(getAgeAndRetries(again, ms(6_160))).toEqual({ age_s: 6_100, retryCount: 1 });
  });

  test('a failback’s final approval resets its age for one hour', () => {
    const { plan, facts } = buildFailbackPlanAndFacts();
    const ask = { round: 2, planHash: 'x', deadline: timeAt(99_999), why: 'home is ready', plan, facts, nonce: 'n' };
    const ready = 20 * HOUR_S;
    const asked = [
      eventAt({ type: 'step-started', by: 'x', data: { step: 'preflight', region: 'us-east-1' } }, ready),
      eventAt({ type: 'approval-asked', by: 'step:preflight', data: ask }, ready + 1),
    ];
    const said = { round: 2, decision: 'approved', by: ['bo'], votes: { seq: 0, mac: '' } } as const;
    const from = { plan, facts };
    const again = approvedOperation(
      [...asked, eventAt({ type: 'approval-decided', by: 'muster', data: said }, ready + 600)],
      from,
    );
    expect(getAgeAndRetries(approvedOperation(asked, from), ms(ready + 60)).age_s).toBe(ready);
    expect(getAgeAndRetries(again, ms(ready + 660)).age_s).toBe(60);
    expect(getAgeAndRetries(again, ms(ready + 600 + HOUR_S)).age_s).toBe(ready + 540 + HOUR_S);
  });

  test('the retry count includes every Retry of every step', () => {
    const pressed = [resumed('verify', 70), resumed('verify', 80), resumed('scale-out', 90)];
    expect(getAgeAndRetries(approvedOperation(pressed), ms(100)).retryCount).toBe(3);
  });
});

test('a new approval resets a step’s polling backoff', () => {
  expect(getStepElapsed_s(approvedOperation(), 4_000, ms(65))).toBe(5);
  expect(getStepElapsed_s(approvedOperation(), 3, ms(65))).toBe(3);
});

test('only a lone step runs every two minutes, and only during the first day', () => {
  const starts = (['scale-out', 'fence'] as const).map((step) =>
    eventAt({ type: 'step-started', by: 'x', data: { step, region: 'us-west-2' } }, 100),
  );
  const lone = approvedOperation(starts.slice(0, 1));
  expect(getStepInterval_s(lone, ms(9 * HOUR_S))).toBe(120);
  expect(getStepInterval_s(lone, ms(25 * HOUR_S))).toBeGreaterThan(120);
  expect(getStepInterval_s(approvedOperation(starts), ms(9 * HOUR_S))).toBeGreaterThan(120);
});
