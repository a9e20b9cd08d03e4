import { expect, test } from 'vitest';
import { findUnfinishedMoveEnd, hasPersonDecidedToStay } from '../../../core/watch/reaction.ts';
import {
  APPROVING_VOTES,
  approvedAt,
  buildOperation,
  FORCED_PROMOTE,
  noReturnAt,
  operationEnded,
} from '../../lambdas/reconciler/operations.ts';
import { castVote, timeAt } from '../fixture.ts';

const expired = buildOperation([operationEnded('expired', 900)]);
const declined = buildOperation([operationEnded('declined', 70)], [castVote('bo', 'decline', 60, FORCED_PROMOTE.plan)]);
const aborted = buildOperation([operationEnded('aborted', 70)], [castVote('bo', 'abort', 60, FORCED_PROMOTE.plan)]);

test.each([
  ['a decline', [declined], true],
  ['an abort', [aborted], true],
  ['a request that expired', [expired], false],
  [
    'an approved move that failed',
    [buildOperation([...approvedAt(60), operationEnded('failed', 900)], APPROVING_VOTES)],
    false,
  ],
  ['a decline before a newer request', [expired, declined], false],
  [
    'the abort of a live drill',
    [{ ...aborted, plan: { ...aborted.plan, forced: false, drill: { isLive: true } } }],
    false,
  ],
] as const)('whether %s ends the pages of an outage', (_, operations, isDecided) => {
  expect(hasPersonDecidedToStay(timeAt(0), operations, [])).toBe(isDecided);
});

test('a decline before the outage does not end its pages', () => {
  expect(hasPersonDecidedToStay(timeAt(100), [declined], [])).toBe(false);
});

const halfDone = buildOperation([...approvedAt(60), noReturnAt(62), operationEnded('failed', 65)], APPROVING_VOTES);
const succeeded = buildOperation([...approvedAt(60), noReturnAt(62), operationEnded('succeeded', 65)], APPROVING_VOTES);
const keptDatabase = { ...aborted.plan.database, choice: { kept: 'shop-usw2', givenUp: 'shop-use1' } };
const abortedKeep = { ...aborted, plan: { ...aborted.plan, database: keptDatabase } } as typeof aborted;

test.each([
  ['a declined way back', [declined, halfDone], timeAt(70)],
  ['a second request that people stop', [aborted, expired, halfDone], timeAt(70)],
  ['an expired way back', [expired, halfDone], timeAt(900)],
  ['an aborted keep', [abortedKeep, succeeded], timeAt(70)],
  ['a decline after a finished move', [declined, succeeded, abortedKeep, halfDone], undefined],
])('whether %s leaves a move unfinished, so that pages go on', (_, operations, endedAt) => {
  expect(findUnfinishedMoveEnd(operations)).toBe(endedAt);
  expect(hasPersonDecidedToStay(timeAt(0), operations, [])).toBe(endedAt === undefined);
});

test.each([
  [30, false],
  [80, true],
])('only a lock that is newer than an unfinished move ends the pages (%i s)', (at_s, isDecided) => {
  const lock = { seq: 1, by: 'ana', at: timeAt(at_s), reason: 'freeze' };
  expect(hasPersonDecidedToStay(timeAt(0), [declined, halfDone], [lock])).toBe(isDecided);
});

test('aborting a planned move does not end the pages of an outage that began during it', () => {
  const move = buildOperation(
    [...approvedAt(60), operationEnded('aborted', 95)],
    [...APPROVING_VOTES, castVote('bo', 'abort', 90, FORCED_PROMOTE.plan)],
  );
  const planned = { ...move, plan: { ...move.plan, forced: false } };
  expect(hasPersonDecidedToStay(timeAt(70), [planned], [])).toBe(false);
  expect(hasPersonDecidedToStay(timeAt(-70), [planned], [])).toBe(true);
});
