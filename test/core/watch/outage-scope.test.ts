import { expect, test } from 'vitest';
import type { LedgerEvent } from '../../../core/events/events.ts';
import { findOutageSpreadToAllUsers } from '../../../core/watch/outage-scope.ts';
import { getShop, timeAt } from '../fixture.ts';
import { buildPlacement, HOME, type PlacementScene, STANDBY } from '../placements.ts';

const DOWN: PlacementScene = { home: 'lost' };
const PARTIAL: PlacementScene = { dns: [HOME, STANDBY] };
const find = (scenes: readonly PlacementScene[], reported: object = {}, isPosted = true) =>
  findOutageSpreadToAllUsers(
    [
      {
        type: 'service-changed',
        data: { service: 'not-served', was: 'served', users: { canWrite: 'some' }, ...reported },
      },
      ...(isPosted ? [{ type: 'watch-told' }] : []),
    ] as LedgerEvent[],
    scenes.map((scene, index) => ({
      placement: buildPlacement({ ...scene, seconds: 100 + 10 * index }),
      lostSince: {},
    })),
    getShop(),
    HOME,
  );

test('a partial outage that spreads to all users is reported after five checks', () => {
  expect(find([DOWN, DOWN, DOWN, DOWN])).toBe('again');
  const change = find([DOWN, DOWN, DOWN, DOWN, DOWN]);
  expect(change).toMatchObject({
    service: 'not-served',
    since: timeAt(100),
    users: { canWrite: 'none' },
    isLasting: true,
  });
  expect(change).not.toHaveProperty('isPartial');
});

test.each([
  ['some users can write in one check', [DOWN, PARTIAL], {}],
  ['people know that all are affected', [DOWN], { users: { canWrite: 'none' } }],
  ['the outage is damped, because it gets its own alert once it lasts', [DOWN], { isDamped: true }],
])('a partial outage is not reported as total if %s', (_, scenes, reported) => {
  expect(find(scenes, reported)).toBeUndefined();
});

test('an escalated outage alert waits until the previous alert is posted to Slack', () => {
  expect(find([DOWN], {}, false)).toBeUndefined();
});
