import { expect, test } from 'vitest';
import { isMessageStale } from '../../../lambdas/reconciler/redraw.ts';
import { chainEvents, eventAt, listRequestEvents, OPERATION_ID } from '../../core/fixture.ts';
import { FORCED_PROMOTE, operationEnded, timeAt_ms } from './operations.ts';

const op = chainEvents(`op#us-west-2#${OPERATION_ID}`, [
  ...listRequestEvents(FORCED_PROMOTE.plan, FORCED_PROMOTE.facts),
  operationEnded('expired', 1_000),
]);
const told = (opSeq: number) =>
  chainEvents(`view#us-west-2#${OPERATION_ID}`, [
    eventAt({ type: 'thread-told', by: 'muster', data: { opSeq, voteSeq: 0 } }, 1_001),
  ]);

test('an up-to-date message is not redrawn', () => {
  expect(isMessageStale(op, [], told(4), timeAt_ms(5_000))).toBe(false);
});

test('refreshes a Slack message that is between five minutes and a day out of date', () => {
  expect(isMessageStale(op, [], told(3), timeAt_ms(1_000 + 299))).toBe(false);
  expect(isMessageStale(op, [], told(3), timeAt_ms(1_000 + 301))).toBe(true);
  expect(isMessageStale(op, [], [], timeAt_ms(400))).toBe(true);
  expect(isMessageStale(op, [], told(3), timeAt_ms(1_000 + 25 * 3_600))).toBe(false);
});

test('refreshes a Slack message that does not show the latest vote', () => {
  const data = { round: 1, planHash: '', identity: null, slackUser: 'U0X', accepted: false, click: 'c' };
  const votes = chainEvents(`vote#us-west-2#${OPERATION_ID}`, [
    eventAt({ type: 'vote', by: 'U0X', data: { ...data, choice: 'approve' } }, 1_100),
  ]);
  expect(isMessageStale(op, votes, told(4), timeAt_ms(1_500))).toBe(true);
});
