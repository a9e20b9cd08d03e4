import { expect, test } from 'vitest';
import type { NewEvent } from '../../../core/events/events.ts';
import { COUNTED_CHECKS } from '../../../core/plan/health/checks.ts';
import { chooseCheckCount } from '../../../lambdas/reconciler/record-placement.ts';
import { eventAt, HOME, timeAt } from '../../core/fixture.ts';
import { setUpReconciler } from './set-up-reconciler.ts';

const by = 'muster';
const start = (step: 'verify' | 'preflight'): NewEvent => ({ type: 'step-started', by, data: { step, region: HOME } });
const SERVED: NewEvent = {
  type: 'users-observed',
  by,
  data: { at: timeAt(60), canWrite: 'all', regions: [HOME], routedTo: [HOME], writer: HOME },
};
const PAUSED: NewEvent = {
  type: 'step-paused',
  by,
  data: { step: 'preflight', why: '', deadline: timeAt(999), nonce: 'n' },
};
const VERIFIED: NewEvent = { type: 'step-done', by, data: { step: 'verify', outcome: 'done', detail: '' } };

test.each([
  ['has not begun', COUNTED_CHECKS, []],
  ['runs', COUNTED_CHECKS, [start('preflight')]],
  ['is paused', COUNTED_CHECKS, [start('preflight'), PAUSED]],
  ['is past verify', COUNTED_CHECKS, [start('verify'), VERIFIED]],
])('served users of a move that %s get %i checks a minute', async (_, count, events) => {
  const { watch } = await setUpReconciler(
    [SERVED, ...events].map((event) => eventAt(event, 60)),
    90,
    [],
  );
  expect(watch.operations.map(chooseCheckCount)).toEqual([count]);
});
