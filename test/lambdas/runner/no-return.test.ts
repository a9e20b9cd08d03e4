import { describe, expect, test } from 'vitest';
import type { Act } from '../../../core/aws/acts.ts';
import type { NewEvent } from '../../../core/events/events.ts';
import {
  tryPassNoReturn,
  tryRecordObservedWriterMove,
  wasAnyCallAccepted,
  withdrawIneffectiveCall,
  withdrawRefusedCall,
} from '../../../lambdas/runner/no-return.ts';
import { requireOperation } from '../../../lambdas/runner/step-events.ts';
import { DETACH, END_OPERATION } from '../../core/acts.ts';
import { HOME, OPERATION_ID, STANDBY } from '../../core/fixture.ts';
import { accepted, by, CALL, overNow, STEP, world } from './races-world.ts';

const WRITER: Act = { kind: 'writer-seen', region: STANDBY };
const CALLED = by({ act: CALL, how: 'called' }, 'no-return');
const OTHER = by({ act: DETACH, how: 'called' }, 'no-return');
const SEEN = by({ act: WRITER, how: 'seen' }, 'no-return');
const TRIED = by({ act: CALL, noReturn: true }, 'step-acting');

/** `order` is in the stream `abort#`. `added` returns what has joined it since. */
async function prepare(order: readonly NewEvent[], events: readonly NewEvent[] = []) {
  const { of, ledger, aborts, told } = world(undefined, events);
  for (const event of order) ledger.put(ledger.abort(OPERATION_ID), event);
  return {
    of,
    ledger,
    told,
    operation: await requireOperation(of, OPERATION_ID),
    added: () => aborts().slice(order.length),
  };
}

test.each([
  ['a call', 'called', [], false, true, 1],
  ['a second attempt', 'called', [CALLED], false, true, 1],
  ['a third attempt', 'called', [CALLED, CALLED], false, true, 0],
  ['a first attempt after those of other invocations', 'called', [CALLED, CALLED], true, true, 1],
  ['a call after an abort', 'called', [accepted], true, false, 0],
  ['a call after the end', 'called', [overNow], true, false, 0],
  ['a moved writer', 'seen', [], false, true, 1],
  ['a moved writer that is known', 'seen', [SEEN], false, true, 0],
  ['a moved writer after the end', 'seen', [overNow], false, false, 0],
  ['the end', 'ended', [CALLED], false, true, 1],
  ['the end once more', 'ended', [overNow], false, true, 0],
  ['the end after an abort', 'ended', [accepted], false, false, 0],
] as const)(
  'tryPassNoReturn decides whether to pass and record the point of no return for %s',
  async (_, cause, order, isFirstTry, isPassed, places) => {
    const { of, operation, added } = await prepare(order);
    const act = { called: CALL, seen: WRITER, ended: END_OPERATION }[cause];
    const result = await tryPassNoReturn(of, operation, STEP, act, cause, isFirstTry ? { isFirstTry } : undefined);
    expect([result, added().length]).toEqual([isPassed, places]);
  },
);

test.each([
  ['the only attempt', [CALLED], [TRIED], true, true, 1],
  ['an attempt without a point of no return', [OTHER], [TRIED], true, true, 0],
  ['one of two different calls', [CALLED, OTHER], [TRIED, by({ act: DETACH }, 'step-acting')], true, true, 1],
  ['a call that another invocation has also made', [CALLED, CALLED], [TRIED], true, false, 0],
  ['a call that another invocation has also recorded', [CALLED], [TRIED, TRIED], true, false, 0],
  ['a retry', [CALLED, CALLED], [TRIED], false, true, 1],
])(
  'withdrawRefusedCall decides whether an abort is possible again after AWS rejects %s',
  async (_, order, events, isFirstTry, isWithdrawn, withdrawals) => {
    const { of, operation, added } = await prepare(order, events);
    const result = await withdrawRefusedCall(of, operation, STEP, CALL, 'no', { isFirstTry });
    expect([result, added().length]).toEqual([isWithdrawn, withdrawals]);
  },
);

test.each([
  [[OTHER, CALLED], ['no-return-withdrawn']],
  [[OTHER], []],
])('withdrawing an ineffective call keeps another call’s point of no return: %#', async (order, expected) => {
  const { of, operation, added, told } = await prepare(order, [TRIED]);
  await withdrawIneffectiveCall(of, operation, STEP, CALL, 'no effect');
  expect([added(), told()]).toEqual([expected, ['step-noted', 'step-refused']]);
  expect((await requireOperation(of, OPERATION_ID)).standingNoReturns).toMatchObject([{ act: DETACH }]);
});

describe('a database writer moved outside Muster', () => {
  const observe = (writer: string) => [by({ writer, movement: 'settled', says: '' }, 'database-observed')];

  test.each([
    ['in the target region records a point of no return', STANDBY, [], true, ['no-return']],
    ['after Muster’s own call records no second point of no return', STANDBY, [CALLED], true, []],
    ['in the target region again keeps its point of no return', STANDBY, [SEEN], true, []],
    ['back home withdraws its point of no return', HOME, [SEEN], true, ['no-return-withdrawn']],
    ['at home does not withdraw Muster’s own call', HOME, [CALLED], true, []],
    ['after an abort does not let the step continue', HOME, [accepted], false, []],
  ])('a database writer observed %s', async (_, writer, order, isPassed, expected) => {
    const { of, operation, added } = await prepare(order, observe(writer));
    expect([await tryRecordObservedWriterMove(of, operation, STEP), added()]).toEqual([isPassed, expected]);
  });
  test('an externally moved writer does not pass the point of no return after a concurrent abort', async () => {
    const { of, ledger, operation } = await prepare([], observe(STANDBY));
    ledger.put(ledger.abort(OPERATION_ID), accepted);
    expect(await tryRecordObservedWriterMove(of, operation, STEP)).toBe(false);
  });
});

test.each([
  ['without an answer', [TRIED], false],
  ['with AWS’s yes', [by({ act: DETACH }, 'step-acting'), TRIED, by({ act: CALL }, 'step-accepted')], true],
])('a call counts as accepted only if the ledger records AWS’s acceptance: %s', async (_, events, expected) => {
  const { of, operation } = await prepare([], events);
  expect(await wasAnyCallAccepted(of, operation, STEP, [END_OPERATION, CALL])).toBe(expected);
});
