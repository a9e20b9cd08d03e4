import { expect, test } from 'vitest';
import type { LedgerRecord, NewEvent } from '../../../core/events/events.ts';
import { requireOperation } from '../../../lambdas/runner/step-events.ts';
import { verifyApprovals } from '../../../lambdas/runner/verify-votes.ts';
import { OPERATION_ID, timeAt } from '../../core/fixture.ts';
import { clientError, timeoutError } from '../aws.ts';
import { by, STEP, world } from './races-world.ts';

const NOTED = by({ note: { kind: 'approvals-not-verified' } }, 'step-noted');

/** `events` are from second 120. Without a status, the step may make its call. */
async function verify(
  hasValidMac: (record: LedgerRecord) => Promise<boolean>,
  events: readonly NewEvent[] = [],
  seconds = 120,
) {
  const { of, ledger, told } = world(undefined, events);
  const deps = { ...of, ledger: { ...ledger, hasValidMac } };
  const result = await verifyApprovals(
    deps,
    await requireOperation(of, OPERATION_ID),
    STEP,
    Date.parse(timeAt(seconds)),
  );
  return [result?.status, told()];
}

test.each(['operation-drafted', 'operation-requested', 'approval-asked', 'approval-decided', 'vote'])(
  'a step pauses if the MAC of the `%s` record is invalid',
  async (type) => {
    expect(await verify(async ({ event }) => event.type !== type)).toEqual(['again', ['step-paused']]);
  },
);

test('approval verification ignores records that are unrelated to the approval', async () => {
  expect(await verify(async ({ event }) => event.type !== 'step-started')).toEqual([undefined, []]);
});

test('a step pauses if the signed records approve a different plan', async () => {
  const { of, told } = world();
  const operation = { ...(await requireOperation(of, OPERATION_ID)), planHash: 'other' };
  expect([(await verifyApprovals(of, operation, STEP, of.getNow_ms()))?.status, told()]).toEqual([
    'again',
    ['step-paused'],
  ]);
});

test.each([
  ['is silent for 59 s', timeoutError(), [NOTED], 179, []],
  ['is silent for 60 s', timeoutError(), [NOTED], 180, ['step-paused']],
  ['throttles', clientError('ThrottlingException'), [], 120, ['step-noted']],
  ['refuses', clientError('DisabledException'), [], 120, ['step-paused']],
  [
    'failed only for another step',
    timeoutError(),
    [by({ ...NOTED.data, step: 'fence' }, 'step-noted')],
    180,
    ['step-noted'],
  ],
  [
    'fails after another note',
    timeoutError(),
    [by({ note: { kind: 'deletion-waits' } }, 'step-noted')],
    180,
    ['step-noted'],
  ],
])('approval verification waits or pauses, but never passes, when KMS %s', async (_, error, events, seconds, told) => {
  expect(await verify(() => Promise.reject(error), events, seconds)).toEqual(['again', told]);
});

test('a finished step whose approval cannot be verified stops instead of pausing', async () => {
  const done = by({ outcome: 'done', detail: '' }, 'step-done');
  expect(await verify(async () => false, [done])).toEqual(['stop', ['step-noted']]);
});
