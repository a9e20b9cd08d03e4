import { expect, test } from 'vitest';
import { isHomeFailing, mayMetricsHideLag } from '../../../core/watch/failing-home.ts';
import { timeAt } from '../fixture.ts';
import { buildPlacement, HOME, type PlacementScene, STANDBY } from '../placements.ts';

test.each<[PlacementScene, boolean]>([
  [{}, false],
  [{ dns: [STANDBY] }, false],
  [{ home: 'api-silent' }, false],
  [{ home: 'lost' }, true],
  [{ home: 'database-down' }, true],
  [{ home: 'failing', dns: [STANDBY] }, true],
])('with %j, home counts as failing: %s', (scene, isFailing) => {
  expect(isHomeFailing(buildPlacement(scene), HOME)).toBe(isFailing);
});

test('metrics may hide a lag until five minutes after an outage', () => {
  const scenes: PlacementScene[] = [{ home: 'failing' }, { seconds: 900 }];
  const records = scenes.map((scene) => ({ placement: buildPlacement(scene), lostSince: {} }));
  expect([1_199, 1_200].map((now_s) => mayMetricsHideLag(records, HOME, timeAt(now_s)))).toEqual([true, false]);
});
