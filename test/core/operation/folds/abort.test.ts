import { expect, test } from 'vitest';
import type { Act } from '../../../../core/aws/acts.ts';
import { type EventData, type NewEvent, toEvents } from '../../../../core/events/events.ts';
import { countNoReturnEntries, foldAbort, usesAbortStream } from '../../../../core/operation/folds/abort.ts';
import { DETACH, END_OPERATION, FAILOVER } from '../../acts.ts';
import { chainEvents, eventAt, OPERATION_ID, timeAt } from '../../fixture.ts';

const step = 'promote-database';
const pass = (act: Act, how: EventData['no-return']['how'] = 'called'): NewEvent => ({
  type: 'no-return',
  by: `step:${step}`,
  data: { step, act, how },
});
const withdraw = (act: Act): NewEvent => ({ type: 'no-return-withdrawn', by: 'muster', data: { step, act, why: '' } });
const abortBy = (identity: string): NewEvent => ({
  type: 'abort-accepted',
  by: identity,
  data: { identity, slackUser: `U0${identity}`, reason: 'wrong one', click: `click of ${identity}` },
});
/** One event a second, from second 0. */
const createStream = (events: readonly NewEvent[]) =>
  toEvents(chainEvents(`abort#us-west-2#${OPERATION_ID}`, events.map(eventAt)));
const foldAll = (...events: readonly NewEvent[]) => foldAbort(createStream(events));
const SEEN: Act = { kind: 'writer-seen', region: 'us-west-2' };

test('an abort is the only vote that is written to the abort stream', () => {
  expect((['approve', 'decline', 'abort', 'retry', 'skip'] as const).filter(usesAbortStream)).toEqual(['abort']);
});

test('the first abort wins over all later aborts and points of no return', () => {
  expect(foldAll(abortBy('bo'), pass(FAILOVER), abortBy('chen'), pass(END_OPERATION, 'ended'))).toEqual({
    abort: { identity: 'bo', slackUser: 'U0bo', reason: 'wrong one', clickId: 'click of bo', at: timeAt(0) },
    standingNoReturns: [],
    lastCalledAt: undefined,
    isOperationEnding: false,
  });
});

test.each([
  ['a call', [pass(FAILOVER)], false],
  ['a writer that was seen at its target', [pass(SEEN, 'seen')], false],
  ['the end', [pass(END_OPERATION, 'ended')], false],
  ['the end, which cannot be withdrawn', [pass(END_OPERATION, 'ended'), withdraw(END_OPERATION)], false],
  ['a withdrawn call', [pass(FAILOVER), withdraw(FAILOVER)], true],
  ['two tries of a withdrawn call', [pass(FAILOVER), pass(FAILOVER), withdraw(FAILOVER)], true],
  ['one of two calls was withdrawn', [pass(FAILOVER), pass(DETACH), withdraw(FAILOVER)], false],
  ['a withdrawn call was made again', [pass(FAILOVER), withdraw(FAILOVER), pass(FAILOVER)], false],
])('decides whether an abort is accepted after %s', (_, before, isAccepted) => {
  expect(foldAll(...before, abortBy('bo')).abort !== undefined).toBe(isAccepted);
});

test('an abort after an irreversible call stays rejected when that call is withdrawn', () => {
  expect(foldAll(pass(FAILOVER), abortBy('bo'), withdraw(FAILOVER)).abort).toBeUndefined();
});

test('each point of no return is recorded once, with the time of its first attempt', () => {
  expect(foldAll(pass(FAILOVER), pass(FAILOVER), pass(SEEN, 'seen'), pass(END_OPERATION, 'ended'))).toEqual({
    standingNoReturns: [
      { how: 'called', act: FAILOVER, at: timeAt(0) },
      { how: 'seen', act: SEEN, at: timeAt(2) },
    ],
    lastCalledAt: timeAt(0),
    isOperationEnding: true,
    abort: undefined,
  });
});

test('the time of the latest irreversible call is kept after the call is withdrawn', () => {
  expect(foldAll(pass(FAILOVER), pass(DETACH), withdraw(DETACH)).lastCalledAt).toBe(timeAt(1));
});

test.each([
  [0, [pass(DETACH)]],
  [0, [pass(FAILOVER), withdraw(FAILOVER)]],
  [1, [pass(FAILOVER), withdraw(FAILOVER), pass(FAILOVER), withdraw(FAILOVER), pass(FAILOVER)]],
  [2, [pass(FAILOVER), pass(DETACH), withdraw(DETACH), pass(FAILOVER)]],
])('counts %i attempts of an irreversible call since its last withdrawal', (count, events) => {
  expect(countNoReturnEntries(createStream(events), FAILOVER)).toBe(count);
});

const PENDING: NewEvent = {
  type: 'abort-accepted',
  by: 'bo',
  data: { identity: 'bo', slackUser: 'U0bo', click: 'click', isPending: true },
};

test.each([
  ['waits while its call stands', [], 'pendingAbort'],
  ['outlasts a try that was under way', [pass(FAILOVER)], 'pendingAbort'],
  ['takes effect when its call is withdrawn', [withdraw(FAILOVER)], 'abort'],
  ['is void once the move has shown, even if AWS cancels it', [pass(FAILOVER, 'seen'), withdraw(FAILOVER)], undefined],
  ['is void after another call', [pass(DETACH), withdraw(FAILOVER), withdraw(DETACH)], undefined],
])('a pending abort %s', (_, events, field) => {
  const state = foldAll(pass(FAILOVER), PENDING, ...events);
  expect((['pendingAbort', 'abort'] as const).find((name) => state[name])).toBe(field);
});

test('a pending abort waits for every call', () => {
  expect(foldAll(pass(FAILOVER), pass(DETACH), PENDING, withdraw(DETACH)).abort).toBeUndefined();
});

test('a call replaces the sighting of the same move', () => {
  expect(foldAll(pass(FAILOVER, 'seen'), pass(FAILOVER)).standingNoReturns).toMatchObject([{ how: 'called' }]);
});
