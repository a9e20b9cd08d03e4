import { expect, test } from 'vitest';
import { findUnfinishedMoveEnd, hasPersonDecidedToStay } from '../../../../core/features/watch/reaction.ts';
import { approvals, approvedBy, end, lost, noReturn, operationWith } from '../../../lambdas/reconciler/operations.ts';
import { later, vote } from '../../fixture.ts';

const expired = operationWith([end('expired', 900)]);
const declined = operationWith([end('declined', 70)], [vote('bo', 'decline', 60, lost.plan)]);
const aborted = operationWith([end('aborted', 70)], [vote('bo', 'abort', 60, lost.plan)]);

test.each([
  ['a decline', [declined], true],
  ['an abort', [aborted], true],
  ['a request that expired', [expired], false],
  ['an approved move that failed', [operationWith([...approvedBy(60), end('failed', 900)], approvals)], false],
  ['a decline before a newer request', [expired, declined], false],
  [
    'the abort of a live drill',
    [{ ...aborted, plan: { ...aborted.plan, forced: false, drill: { isLive: true } } }],
    false,
  ],
] as const)('whether %s ends the pages of an outage', (_, operations, isDecided) => {
  expect(hasPersonDecidedToStay(later(0), operations, [])).toBe(isDecided);
});

test('a decline before the outage does not end its pages', () => {
  expect(hasPersonDecidedToStay(later(100), [declined], [])).toBe(false);
});

const halfDone = operationWith([...approvedBy(60), noReturn(62), end('failed', 65)], approvals);
const succeeded = operationWith([...approvedBy(60), noReturn(62), end('succeeded', 65)], approvals);
const keptDatabase = { ...aborted.plan.database, choice: { kept: 'shop-usw2', givenUp: 'shop-use1' } };
const abortedKeep = { ...aborted, plan: { ...aborted.plan, database: keptDatabase } } as typeof aborted;

test.each([
  ['a declined way back', [declined, halfDone], later(70)],
  ['a second request that people stop', [aborted, expired, halfDone], later(70)],
  ['an expired way back', [expired, halfDone], later(900)],
  ['an aborted keep', [abortedKeep, succeeded], later(70)],
  ['a decline after a finished move', [declined, succeeded, abortedKeep, halfDone], undefined],
])('whether %s leaves a move unfinished, so that pages go on', (_, operations, endedAt) => {
  expect(findUnfinishedMoveEnd(operations)).toBe(endedAt);
  expect(hasPersonDecidedToStay(later(0), operations, [])).toBe(endedAt === undefined);
});

test.each([
  [30, false],
  [80, true],
])('only a lock that is newer than an unfinished move ends the pages (%i s)', (at_s, isDecided) => {
  const lock = { seq: 1, by: 'ana', at: later(at_s), reason: 'freeze' };
  expect(hasPersonDecidedToStay(later(0), [declined, halfDone], [lock])).toBe(isDecided);
});

test('aborting a planned move does not end the pages of an outage that began during it', () => {
  const move = operationWith(
    [...approvedBy(60), end('aborted', 95)],
    [...approvals, vote('bo', 'abort', 90, lost.plan)],
  );
  const planned = { ...move, plan: { ...move.plan, forced: false } };
  expect(hasPersonDecidedToStay(later(70), [planned], [])).toBe(false);
  expect(hasPersonDecidedToStay(later(-70), [planned], [])).toBe(true);
});
