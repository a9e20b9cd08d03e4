import { expect, test } from 'vitest';
import type { StepState } from '../../../../core/operation/folds/steps.ts';
import { explainRetry, explainSkip } from '../../../../core/slack/messages/pause-effects.ts';
import { runningPromote } from '../../messages-world.ts';

const operation = runningPromote().operation();
const pauseAt = (step: string, cause: string) =>
  ({ step, acts: [], pause: { cause, canSkip: true, why: 'it fails', at: '' } }) as unknown as StepState;

test('Retry of a stuck step says that Muster tries, and Skip of the last check names the risk', () => {
  expect(explainRetry(operation, pauseAt('scale-out', 'stalled'))).toEqual([
    expect.stringMatching(/tries for 2 more minutes/),
  ]);
  expect(explainSkip(operation, pauseAt('preflight', 'gate'))).toEqual([
    expect.stringMatching(/users may fail or lose writes/),
  ]);
});
