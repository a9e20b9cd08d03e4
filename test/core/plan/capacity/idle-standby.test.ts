import { expect, test } from 'vitest';
import { known } from '../../../../core/base/observed.ts';
import { describeIdleStandby } from '../../../../core/plan/capacity/idle-standby.ts';
import type { Placement } from '../../../../core/plan/placement/placement.ts';
import { renderNextButtons } from '../../../../core/status/buttons.ts';
import { buildAvailabilityChange } from '../../../../core/watch/availability.ts';
import { formatHeadline } from '../../../../core/watch/watch-message.ts';
import { buildTestConfig, getShop } from '../../fixture.ts';
import { buildPlacement, HOME, type PlacementScene, STANDBY, withRegion } from '../../placements.ts';
import { formatShopBoard, observeShop } from '../../status-world.ts';

function place(scene: PlacementScene = {}, web = 1, orders = 0): Placement {
  const base = buildPlacement({ home: 'failing', dns: [STANDBY], takesRemoteWrites: true, ...scene });
  const count = (running: number) => ({ ...known({ desired: running, running }), at: base.at });
  return withRegion(base, STANDBY, { services: { web: count(web), orders: count(orders) } });
}

test.each([
  ['at-risk', 'failing'],
  ['served', 'ok'],
] as const)('an all-clear (%s) names the capacity that an idle standby lacks', (service, home) => {
  const samples = [{ placement: place({ home }), lostSince: {} }];
  const change = buildAvailabilityChange(getShop(), HOME, { was: 'not-served', service }, samples);
  expect(formatHeadline('shop', getShop(), change)).toContain(
    'us-west-2 runs 1 of the 6 tasks that web needs, and 0 of 3 for orders. `/dr promote shop` starts them.',
  );
  expect(formatHeadline('shop', { ...getShop(), mode: 'observe' }, change)).toMatch(/for orders\.$/);
});

test.each([
  ['users are at home', place({ home: 'ok', dns: [HOME] })],
  ['it runs its minimum', place({}, 4, 2)],
  ['no user can write', place({ takesRemoteWrites: false })],
  ['both regions serve', { ...place({ home: 'ok', dns: [HOME, STANDBY] }), resolvedTo: [STANDBY] }],
])('the standby’s capacity is no finding while %s', (_, placement) => {
  expect(describeIdleStandby(placement, getShop())).toBeUndefined();
});

test('the status names the missing capacity, needs attention, and offers the promote', () => {
  const observed = observeShop(
    { scene: { verdict: 'healthy', lag: { lag_ms: 12, age_s: 20 }, traffic: 'standby' } },
    buildTestConfig(),
  );
  const { status } = observed;
  expect(status.says).toContain('us-west-2 runs 1 of the 6 tasks that web needs');
  expect(formatShopBoard(observed)).toMatch(/Needs attention: shop.*for orders.\nNext: `\/dr promote shop`/s);
  expect(renderNextButtons(status)).toMatchObject([{ action_id: 'modal:open-promote' }]);
});
