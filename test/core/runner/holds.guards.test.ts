import { describe, expect, test } from 'vitest';
import type { StepId } from '../../../core/base/step-rules.ts';
import type { EventData } from '../../../core/events/events.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { listHolds } from '../../../core/runner/holds.ts';
import { stepDone } from '../../lambdas/steps/fixture.ts';
import { approvedOperation, buildPlanAndFacts, eventAt, HOME, STANDBY, timeAt } from '../fixture.ts';
import type { Timed } from '../operation/rounds-fixture.ts';

type HeldStep = Partial<Parameters<typeof listHolds>[1] & { readonly id: StepId }>;

const STEP = 'scale-out';
const NOW_MS = Date.parse(timeAt(1_000));

const start = (step: StepId): Timed =>
  eventAt({ type: 'step-started', by: 'muster', data: { step, region: STANDBY } }, 300);
const pause = (flags: Partial<EventData['step-paused']> = {}): Timed =>
  eventAt(
    { type: 'step-paused', by: 'muster', data: { step: STEP, why: '', deadline: timeAt(9_000), nonce: 'n', ...flags } },
    995,
  );
const retry = (at_s: number): Timed =>
  eventAt({ type: 'step-resumed', by: 'bo', data: { step: STEP, choice: 'retry', by: 'bo' } }, at_s);

function findHold(
  move: Operation,
  { id = STEP, ...traits }: HeldStep = {},
): ReturnType<typeof listHolds>[number] | undefined {
  const step = { id, runsWithoutApproval: false, needsOldRegion: true, mustFinish: false, state: move.steps.get(id) };
  return listHolds(move, { ...step, ...traits }, NOW_MS)[0];
}

test('a step says why it waits after an interruption', () => {
  const move = approvedOperation([stepDone('preflight', 100)]);
  expect(findHold(move)).toEqual({ do: 'wait', says: expect.stringContaining('stood still') });
});

describe('a region is lost', () => {
  const loseRegion = (region: string, events: readonly Timed[], from = buildPlanAndFacts('healthy')): Operation => ({
    ...approvedOperation([start(STEP), ...events], from),
    lostRegion: { region, since: timeAt(950) },
  });

  test.each([
    [HOME, 'replan'],
    [STANDBY, 'pause'],
  ])('the loss of %s holds a running or stalled step, and leaves another pause as it is', (region, expected) => {
    const holds = [[], [pause({ isStalled: true })], [pause()]].map(
      (events) => findHold(loseRegion(region, events))?.do,
    );
    expect(holds).toEqual([expected, expected, undefined]);
  });

  test('only a Retry after the loss of the target overrides the hold', () => {
    expect(findHold(loseRegion(STANDBY, [retry(949)]))?.do).toBe('pause');
    expect(findHold(loseRegion(STANDBY, [retry(951)]))).toBeUndefined();
  });

  test('a forced move keeps trying its target', () => {
    expect(findHold(loseRegion(STANDBY, [], buildPlanAndFacts('lost')))).toBeUndefined();
  });
});

describe('the writer is back in the old region', () => {
  const observeWriter = (events: readonly Timed[], writer = HOME, at_s = 400): Operation => ({
    ...approvedOperation([stepDone('promote-database', 200), ...events]),
    database: { writer, movement: 'settled', at: timeAt(at_s) } as Operation['database'],
  });

  test('a step pauses, so that no users are sent to a read-only database', () => {
    expect(findHold(observeWriter([]))).toMatchObject({ do: 'pause', flags: { isWriterBack: true } });
  });

  test('neither an observation from before the move nor a writer in the target holds a step', () => {
    expect(findHold(observeWriter([], HOME, 199))).toBeUndefined();
    expect(findHold(observeWriter([], STANDBY))).toBeUndefined();
  });

  const verified = stepDone('verify', 250);
  test.each<[string, readonly Timed[], HeldStep, string | undefined]>([
    ['a step that needs no approval runs', [], { runsWithoutApproval: true }, undefined],
    ['verify begins, because it checks the writer itself', [], { id: 'verify' }, undefined],
    ['a step beside verify runs', [start('verify')], {}, undefined],
    ['a step after verify ends', [verified, start(STEP)], {}, 'end'],
    ['a running experiment finishes first', [verified, start(STEP)], { mustFinish: true }, undefined],
    ['no experiment begins', [verified], { mustFinish: true }, 'end'],
    ['people are asked only once', [pause({ isWriterBack: true })], {}, undefined],
    ['another question is replaced, even right after a Retry', [retry(990), pause()], {}, 'pause'],
    ['a Retry waits for the next observation', [retry(911)], {}, 'wait'],
    ['people are asked again 90 s after a Retry', [retry(910)], {}, 'pause'],
  ])('%s', (_, events, step, expected) => {
    expect(findHold(observeWriter(events), step)?.do).toBe(expected);
  });
});
