import { expect, test } from 'vitest';
import { listAnnouncedLosses } from '../../../../sandbox/explorer/rules/announced-losses.ts';
import type { Scene } from '../../../../sandbox/explorer/rules/rule.ts';
import { MINUTE_MS } from '../../../../sandbox/explorer/stage.ts';

const formatMinute = (minute: number): string => new Date(minute * MINUTE_MS).toISOString();
/** Users write to the old database from minute 5 to 20, and again from minute 30. */
const history = Array.from({ length: 40 }, (_, minute) => ({
  at_ms: minute * MINUTE_MS,
  writer: 'new',
  committedIn: [(minute >= 5 && minute < 20) || minute >= 30 ? 'old' : 'new'],
}));

test.each([
  { name: 'a new message announces a growing loss until it ends', isLossGrowing: true, spans: [[7, 20]] },
  { name: 'an edit announces nothing', isLossGrowing: true, isNew: false, spans: [] },
  { name: 'the message and page of a pause announce nothing', paged: [10], spans: [] },
  { name: 'a page after the move announces a loss that goes on', paged: [27, 32], spans: [[29, Infinity]] },
])('$name', ({ isLossGrowing, isNew = true, paged = [], spans }) => {
  const move = {
    plan: { kind: 'promote' },
    request: { requestedAt: formatMinute(0), choices: [] },
    rounds: [],
    users: [{ at: formatMinute(10), isLossGrowing }],
    ended: { at: formatMinute(25) },
  };
  const stage = {
    listOperations: () => [move],
    wasHindered: () => false,
    pagedAt_ms: paged.map((minute) => minute * MINUTE_MS),
  };
  const posts = [{ at_ms: 10.1 * MINUTE_MS, isNew, isInChannel: true }];
  const announced = listAnnouncedLosses({ history, posts, stage } as unknown as Scene);
  expect(announced.map(({ from_ms, to_ms }) => [from_ms / MINUTE_MS, to_ms / MINUTE_MS])).toEqual(spans);
});
