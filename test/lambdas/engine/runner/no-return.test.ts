import { describe, expect, test } from 'vitest';
import type { Act } from '../../../../core/aws/acts.ts';
import type { NewEvent } from '../../../../core/engine/ledger.ts';
import {
  tryPassNoReturn,
  tryRecordObservedWriterMove,
  wasAnyCallAccepted,
  withdrawIneffectiveCall,
  withdrawRefusedCall,
} from '../../../../lambdas/engine/runner/no-return.ts';
import { requireOperation } from '../../../../lambdas/engine/runner/step-events.ts';
import { DETACH, END } from '../../../core/acts.ts';
import { HOME, ID, STANDBY } from '../../../core/fixture.ts';
import { accepted, by, CALL, overNow, STEP, world } from './races-world.ts';

const WRITER: Act = { kind: 'writer-seen', region: STANDBY };
const CALLED = by({ act: CALL, how: 'called' }, 'no-return');
const OTHER = by({ act: DETACH, how: 'called' }, 'no-return');
const SEEN = by({ act: WRITER, how: 'seen' }, 'no-return');
const TRIED = by({ act: CALL, noReturn: true }, 'step-acting');

/** `order` is in the stream `abort#`. `added` returns what has joined it since. */
async function prepare(order: readonly NewEvent[], events: readonly NewEvent[] = []) {
  const { of, ledger, aborts, told } = world(undefined, events);
  for (const event of order) ledger.put(ledger.abort(ID), event);
  return { of, ledger, told, operation: await requireOperation(of, ID), added: () => aborts().slice(order.length) };
}

test.each([
  ['a call', 'called', [], false, true, 1],
  ['a second try, which takes its own place', 'called', [CALLED], false, true, 1],
  ['a third try, which needs none', 'called', [CALLED, CALLED], false, true, 0],
  ['a first try beside those of others', 'called', [CALLED, CALLED], true, true, 1],
  ['a call after an abort', 'called', [accepted], true, false, 0],
  ['a call after the end', 'called', [overNow], true, false, 0],
  ['a moved writer', 'seen', [], false, true, 1],
  ['a moved writer that is known', 'seen', [SEEN], false, true, 0],
  ['a moved writer after the end', 'seen', [overNow], false, false, 0],
  ['the end', 'ended', [CALLED], false, true, 1],
  ['the end once more', 'ended', [overNow], false, true, 0],
  ['the end after an abort', 'ended', [accepted], false, false, 0],
] as const)(
  'whether the point of no return is passed and recorded for %s',
  async (_, cause, order, isFirstTry, isPassed, places) => {
    const { of, operation, added } = await prepare(order);
    const act = { called: CALL, seen: WRITER, ended: END }[cause];
    const result = await tryPassNoReturn(of, operation, STEP, act, cause, isFirstTry ? { isFirstTry } : undefined);
    expect([result, added().length]).toEqual([isPassed, places]);
  },
);

test.each([
  ['a sole try', [CALLED], [TRIED], true, true, 1],
  ['a try without a place', [OTHER], [TRIED], true, true, 0],
  ['a try beside another call', [CALLED, OTHER], [TRIED, by({ act: DETACH }, 'step-acting')], true, true, 1],
  ['a first try beside the place of another', [CALLED, CALLED], [TRIED], true, false, 0],
  ['a try beside the record of another', [CALLED], [TRIED, TRIED], true, false, 0],
  ['a later try of the same record', [CALLED, CALLED], [TRIED], false, true, 1],
])('whether a refusal allows an abort again: %s', async (_, order, events, isFirstTry, isWithdrawn, withdrawals) => {
  const { of, operation, added } = await prepare(order, events);
  const result = await withdrawRefusedCall(of, operation, STEP, CALL, 'no', { isFirstTry });
  expect([result, added().length]).toEqual([isWithdrawn, withdrawals]);
});

test.each([
  [[OTHER, CALLED], ['no-return-withdrawn']],
  [[OTHER], []],
])(
  'a call without effect is recorded as refused, and withdraws only its own point of no return: %#',
  async (order, expected) => {
    const { of, operation, added, told } = await prepare(order, [TRIED]);
    await withdrawIneffectiveCall(of, operation, STEP, CALL, 'no effect');
    expect([added(), told()]).toEqual([expected, ['step-refused']]);
    expect((await requireOperation(of, ID)).standingNoReturns).toMatchObject([{ act: DETACH }]);
  },
);

describe('a writer that others have moved', () => {
  const observe = (writer: string) => [by({ writer, movement: 'settled', says: '' }, 'database-observed')];

  test.each([
    ['takes its place at the target', STANDBY, [], true, ['no-return']],
    ['needs none beside Muster’s call', STANDBY, [CALLED], true, []],
    ['keeps its place while it stays', STANDBY, [SEEN], true, []],
    ['loses its place when it is back', HOME, [SEEN], true, ['no-return-withdrawn']],
    ['withdraws no call of Muster', HOME, [CALLED], true, []],
    ['lets no step pass after an abort', HOME, [accepted], false, []],
  ])('%s', async (_, writer, order, isPassed, expected) => {
    const { of, operation, added } = await prepare(order, observe(writer));
    expect([await tryRecordObservedWriterMove(of, operation, STEP), added()]).toEqual([isPassed, expected]);
  });
  test('gives way to an abort that the step has not read yet', async () => {
    const { of, ledger, operation } = await prepare([], observe(STANDBY));
    ledger.put(ledger.abort(ID), accepted);
    expect(await tryRecordObservedWriterMove(of, operation, STEP)).toBe(false);
  });
});

test.each([
  ['without an answer', [TRIED], false],
  ['with AWS’s yes', [by({ act: DETACH }, 'step-acting'), TRIED, by({ act: CALL }, 'step-accepted')], true],
])('a call counts as accepted only by the ledger: %s', async (_, events, expected) => {
  const { of, operation } = await prepare([], events);
  expect(await wasAnyCallAccepted(of, operation, STEP, [END, CALL])).toBe(expected);
});
