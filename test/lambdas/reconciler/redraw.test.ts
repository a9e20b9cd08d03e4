import { expect, test } from 'vitest';
import { isMessageStale } from '../../../lambdas/reconciler/redraw.ts';
import { chain, ID, opening, timed } from '../../core/fixture.ts';
import { at_ms, end, lost } from './operations.ts';

const op = chain(`op#us-west-2#${ID}`, [...opening(lost.plan, lost.facts), end('expired', 1_000)]);
const told = (opSeq: number) =>
  chain(`view#us-west-2#${ID}`, [timed({ type: 'thread-told', by: 'muster', data: { opSeq, voteSeq: 0 } }, 1_001)]);

test('an up-to-date message is not redrawn', () => {
  expect(isMessageStale(op, [], told(4), at_ms(5_000))).toBe(false);
});

test('refreshes a Slack message that is between five minutes and a day out of date', () => {
  expect(isMessageStale(op, [], told(3), at_ms(1_000 + 299))).toBe(false);
  expect(isMessageStale(op, [], told(3), at_ms(1_000 + 301))).toBe(true);
  expect(isMessageStale(op, [], [], at_ms(400))).toBe(true);
  expect(isMessageStale(op, [], told(3), at_ms(1_000 + 25 * 3_600))).toBe(false);
});

test('refreshes a Slack message that does not show the latest vote', () => {
  const data = { round: 1, planHash: '', identity: null, slackUser: 'U0X', accepted: false, click: 'c' };
  const votes = chain(`vote#us-west-2#${ID}`, [
    timed({ type: 'vote', by: 'U0X', data: { ...data, choice: 'approve' } }, 1_100),
  ]);
  expect(isMessageStale(op, votes, told(4), at_ms(1_500))).toBe(true);
});
