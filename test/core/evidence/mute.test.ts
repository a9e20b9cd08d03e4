import { expect, test } from 'vitest';
import type { LedgerEvent } from '../../../core/events/events.ts';
import { findActiveMute } from '../../../core/evidence/mute.ts';
import { buildOperation, noReturnAt, operationEnded, promoted } from '../../lambdas/reconciler/operations.ts';
import { timeAt } from '../fixture.ts';

const mute = (at_s: number, until_s: number) =>
  ({
    type: 'mute-set',
    by: 'ana',
    at: timeAt(at_s),
    data: { until: timeAt(until_s), reason: 'upgrade' },
  }) as LedgerEvent;

test.each([
  ['an open request', [mute(0, 900)], [buildOperation()], true],
  ['a declined request', [mute(0, 900)], [buildOperation([operationEnded('declined', 70)])], true],
  ['an earlier move', [mute(500, 900)], [promoted('confirmed')], true],
  ['a later move', [mute(0, 900)], [promoted('confirmed')], false],
  ['a point of no return', [mute(0, 900)], [buildOperation([noReturnAt(80)])], false],
  ['the end of a second, shorter mute', [mute(0, 900), mute(60, 600)], [], false],
])('whether a mute holds after %s', (_, events, operations, isMuted) => {
  expect(findActiveMute(events, operations, timeAt(600)) !== undefined).toBe(isMuted);
});
