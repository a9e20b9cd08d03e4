import { expect, test } from 'vitest';
import { lacksConfirmedPin } from '../../../../core/steps/switch-traffic/moved.ts';
import {
  APPROVING_VOTES,
  approvedAt,
  buildOperation,
  noReturnAt,
  operationEnded,
} from '../../../lambdas/reconciler/operations.ts';
import { stepActing, stepDone } from '../../../lambdas/steps/fixture.ts';
import { lifted } from '../../../lambdas/steps/promotion-events.ts';
import { PUT_FLAG } from '../../acts.ts';

const led = [stepDone('switch-traffic', 300, 'done', { pinned: false })];
const over = (outcome: Parameters<typeof operationEnded>[0], more: Parameters<typeof buildOperation>[0] = led) =>
  buildOperation([...approvedAt(60), noReturnAt(80), ...more, operationEnded(outcome, 400)], APPROVING_VOTES);

test.each(['succeeded', 'failed', 'aborted'] as const)(
  'the health check must still be forced unhealthy after a move that %s',
  (outcome) => {
    expect(lacksConfirmedPin(over(outcome))).toBe(true);
  },
);

test('the health check must be forced unhealthy when a failed step wrote the S3 flag', () => {
  const flag = stepActing('switch-traffic', PUT_FLAG, 290);
  expect(lacksConfirmedPin(over('failed', [flag, stepDone('switch-traffic', 300, 'failed')]))).toBe(true);
});

test('the health check override is due only after a finished move that left it unset', () => {
  expect(lacksConfirmedPin(over('failed', []))).toBe(false);
  expect(lacksConfirmedPin(over('failed', [stepDone('switch-traffic', 300, 'skipped')]))).toBe(false);
  expect(lacksConfirmedPin(buildOperation([...approvedAt(60), noReturnAt(80), ...led], APPROVING_VOTES))).toBe(false);
  expect(lacksConfirmedPin(over('succeeded', [stepDone('switch-traffic', 300, 'done', { pinned: true })]))).toBe(false);
});

test('the health check is not forced unhealthy after the fence is lifted', () => {
  expect(lacksConfirmedPin(over('failed', [...led, lifted(500)]))).toBe(false);
});
