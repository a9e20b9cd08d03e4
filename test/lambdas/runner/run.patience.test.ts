import { describe, expect, test, vi } from 'vitest';
import type { UsersObserved } from '../../../core/plan/placement/users.ts';
import { scaleOut as definition } from '../../../core/steps/scale-out/definition.ts';
import { runStep } from '../../../lambdas/runner/run.ts';
import type { Step } from '../../../lambdas/runner/step.ts';
import { PUT_FLAG } from '../../core/acts.ts';
import { eventAt, OPERATION_ID, STANDBY, timeAt } from '../../core/fixture.ts';
import { stepActing } from '../steps/fixture.ts';
import { setUpLedger } from './set-up-ledger.ts';

const users = (canWrite: UsersObserved['canWrite'], seconds: number) => {
  const data = { at: timeAt(seconds), canWrite, regions: [], routedTo: [], writer: null };
  return eventAt({ type: 'users-observed', by: 'muster:reconciler', data }, seconds);
};
const started = (seconds: number) =>
  eventAt({ type: 'step-started', by: 'step:scale-out', data: { step: 'scale-out', region: STANDBY } }, seconds);
const retried = eventAt({ type: 'step-resumed', by: 'bo', data: { step: 'verify', choice: 'retry', by: 'bo' } }, 300);
/** People approved at second 60. */
const DOWN = [users('none', 30), started(70)];

/** Returns the newest event after one attempt of a step with a limit of 15 minutes. */
async function attempt(events: typeof DOWN, seconds: number, change: Partial<Step<null, never>> = {}) {
  const { world, listNewEventTypes } = setUpLedger(events, seconds);
  const step: Step<null, never> = {
    definition,
    getTimeLimit_s: () => 900,
    delaysUsers: () => true,
    atLimit: 'pause',
    observe: async () => null,
    decide: () => ({ do: 'wait', why: 'no task starts' }),
    perform: () => Promise.resolve(),
    ...change,
  };
  await runStep(step, { operation: OPERATION_ID, step: 'scale-out' }, world);
  return listNewEventTypes().at(-1);
}

describe('step time limits during an outage', () => {
  test.each([
    ['10 minutes after the approval', DOWN, 660],
    ['10 minutes after the outage began', [users('all', 30), started(70), users('some', 200)], 800],
    ['even if Muster cannot tell for a while', [...DOWN, users('unknown', 300), users('none', 400)], 660],
    ['10 minutes after a Retry of any step', [...DOWN, retried], 900],
    ['2 minutes after its start, if it follows a slow step', [users('none', 30), started(600)], 720],
    ['2 minutes after its change', [...DOWN, stepActing('scale-out', PUT_FLAG, 600)], 720],
  ])('during an outage, a step that delays recovery pauses %s', async (_, events, seconds) => {
    expect([await attempt(events, seconds - 1), await attempt(events, seconds)]).toEqual([
      'step-looked',
      'step-paused',
    ]);
  });
  test('a best-effort step continues instead of pausing', async () => {
    expect(await attempt(DOWN, 660, { atLimit: 'go-on' })).toBe('step-done');
  });
  test('a step that waits for another step does not pause itself', async () => {
    expect(await attempt(DOWN, 660, { decide: () => ({ do: 'wait', why: 'x', waitsForStep: true }) })).toBe(
      'step-looked',
    );
  });
});

describe('step time limits after a Route 53 API outage', () => {
  const looked = (seconds: number, cause: object = {}) =>
    eventAt({ type: 'step-looked', by: 'step:scale-out', data: { step: 'scale-out', says: 'x', ...cause } }, seconds);
  const tried = [...DOWN, stepActing('scale-out', PUT_FLAG, 80), looked(120, { waitsFor: 'route53-api' })];
  const decide = () => ({ do: 'change', changes: [{ act: PUT_FLAG, action: undefined as never }] }) as const;
  test('a change is still retried after an hour of waiting for Route 53', async () => {
    const perform = vi.fn(() => Promise.resolve());
    expect(await attempt(tried, 3_500, { decide, perform })).toBe('step-looked');
    expect(perform).toHaveBeenCalled();
  });
  test.each([
    ['another wait', {}],
    ['a failed check', { observe: () => Promise.reject(new Error('throttled')) }],
  ])('after an hour of waiting for Route 53, %s does not pause the step', async (_, change) => {
    expect(await attempt(tried, 3_500, change)).toBe('step-looked');
  });
  test.each([
    ['outage', 600, {}],
    ['step', 900, { delaysUsers: () => false }],
  ])('the %s time limit restarts when the wait for Route 53 ends', async (_, limit_s, change) => {
    const attemptAfter = (seconds: number) =>
      attempt([...tried, looked(3_500)], 3_500 + seconds, { decide, ...change });
    expect([await attemptAfter(limit_s - 1), await attemptAfter(limit_s)]).toEqual([undefined, 'step-paused']);
  });
});

describe('a wait for Route 53', () => {
  const waitsFor = 'route53-api';
  const wait = {
    decide: () => ({ do: 'wait', why: 'x', ignoresTimeLimit: true, waitsFor }),
  } as const satisfies Partial<Step<null, never>>;
  const change: Partial<Step<null, never>> = {
    decide: () => ({
      do: 'change',
      changes: [{ act: PUT_FLAG, action: undefined as never }],
      canStall: true,
      waitsFor,
    }),
    perform: () => Promise.reject(new Error('no answer')),
  };
  const tried = [...DOWN, stepActing('scale-out', PUT_FLAG, 80)];
  const data = { step: 'scale-out', why: 'x', deadline: timeAt(300), nonce: 'n', isStalled: true, waitsFor } as const;
  const stalled = [...tried, eventAt({ type: 'step-paused', by: 'step:scale-out', data }, 190)];

  test.each([
    ['a silent API', wait],
    ['a change that keeps failing', change],
  ])('%s asks people after 2 minutes, and has no deadline', async (_, step) => {
    expect(await attempt(tried, 189, step)).not.toBe('step-paused');
    expect(await attempt(tried, 190, step)).toBe('step-paused');
    expect(await attempt(stalled, 400, step)).toBeUndefined();
  });
  test('the wait ends when Route 53 accepts the change', async () => {
    expect(await attempt(stalled, 400, { ...change, perform: () => Promise.resolve() })).toBe('step-looked');
  });
});

test('a step keeps its full time limit while users are served', async () => {
  expect(await attempt([...DOWN, users('all', 400)], 960)).toBe('step-looked');
});

test('a step that paused early can still finish by itself until its time limit', async () => {
  const data = { step: 'scale-out', why: 'no task starts', deadline: timeAt(9_000), nonce: 'n' } as const;
  const events = [...DOWN, eventAt({ type: 'step-paused', by: 'step:scale-out', data }, 660)];
  const up = { decide: () => ({ do: 'done', outcome: 'done', detail: 'they run' }) as const };
  expect([await attempt(events, 969, up), await attempt(events, 970, up)]).toEqual(['step-done', undefined]);
});
