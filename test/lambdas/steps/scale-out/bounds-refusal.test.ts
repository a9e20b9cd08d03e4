import { expect, test } from 'vitest';
import type { StepContext } from '../../../../lambdas/runner/step.ts';
import { decideOnUnsetBounds } from '../../../../lambdas/steps/scale-out/bounds-refusal.ts';
import { buildPlanAndFacts, eventAt, observedService } from '../../../core/fixture.ts';
import { buildStepContext } from '../fixture.ts';

const note = { kind: 'scaling-bounds-answered', service: 'web', says: 'ValidationException' } as const;
const REFUSED = [eventAt({ type: 'step-noted', by: 'step:scale-out', data: { step: 'scale-out', note } }, 101)];

test.each([
  ['repeats a refused call at first', 'healthy', REFUSED, 105, 'repeat'],
  ['pauses if the refusal lasts', 'healthy', REFUSED, 130, 'pause'],
  ['waits for bounds that get no answer', 'healthy', [], 130, undefined],
  ['pauses if those keep the count low', 'healthy', [], 230, 'pause'],
  ['goes on in a forced move', 'lost', REFUSED, 230, undefined],
] as const)('scale-out %s', (_, verdict, events, at_s, expected) => {
  const context = buildStepContext('scale-out', at_s, { from: buildPlanAndFacts(verdict), events }) as StepContext;
  const [web] = context.app.services;
  const observed = observedService({ min: 1, max: 2, desired: 2, running: 2, healthy: 2 });
  expect(web && decideOnUnsetBounds(web, observed, context.elapsed_s >= 120, context)?.do).toBe(expected);
});
