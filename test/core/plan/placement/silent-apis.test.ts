import { expect, test } from 'vitest';
import { known, unknown } from '../../../../core/base/observed.ts';
import { CLOSED_BUT_ALIVE_CODE } from '../../../../core/plan/health/closed.ts';
import type { HealthAnswer, RegionPlacement } from '../../../../core/plan/placement/placement.ts';
import { isAliveBehindSilentApis } from '../../../../core/plan/placement/silent-apis.ts';
import { timeAt } from '../../fixture.ts';
import { buildPlacement, HOME, STANDBY, withRegion } from '../../placements.ts';

const at = timeAt(0);
const answer = (value: Omit<HealthAnswer, 'detail'>) => ({ frontDoor: { ...known({ detail: '', ...value }), at } });
const closed = { frontDoor: { ...unknown('closed', CLOSED_BUT_ALIVE_CODE), at } };
const stopped = { services: { web: { ...known({ desired: 0, running: 0 }), at } } };

test.each<[string, boolean, Partial<RegionPlacement>, string]>([
  ['its health endpoint passes', true, answer({ result: 'ok' }), STANDBY],
  ['its load balancer answers 503', true, answer({ result: 'failing' }), STANDBY],
  ['its load balancer refuses Muster', true, closed, STANDBY],
  ['a further entrance answers', true, { answeringEntrance: { record: 'api', mayServe: true } }, STANDBY],
  ['RDS answers', true, { cluster: { ...known({ status: 'available', isDown: false }), at } }, STANDBY],
  ['only the public name passes', false, {}, HOME],
  ['only a CDN passes', false, answer({ result: 'ok', closed: 'front' }), HOME],
  ['a CDN may be reaching it', false, closed, HOME],
  ['its load balancer has no address', false, answer({ result: 'failing', hasNoAddress: true }), STANDBY],
  ['ECS answers too', false, { ...answer({ result: 'ok' }), ...stopped }, STANDBY],
])('a region is alive behind silent APIs if %s: %s', (_, expected, change, routedTo) => {
  const placement = withRegion(buildPlacement({ home: 'lost', dns: [routedTo], users: 'ok' }), HOME, change);
  expect(isAliveBehindSilentApis(placement, HOME)).toBe(expected);
});
