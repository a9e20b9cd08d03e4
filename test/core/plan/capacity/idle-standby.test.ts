import { expect, test } from 'vitest';
import { known } from '../../../../core/base/observed.ts';
import { renderNextButtons } from '../../../../core/features/status/buttons.ts';
import { formatStatusList } from '../../../../core/features/status/status-list-message.ts';
import { buildAvailabilityChange } from '../../../../core/features/watch/availability.ts';
import { formatHeadline } from '../../../../core/features/watch/watch-message.ts';
import { describeIdleStandby } from '../../../../core/plan/capacity/idle-standby.ts';
import type { Placement } from '../../../../core/plan/placement/placement.ts';
import { config, shop } from '../../fixture.ts';
import { HOME, placementOf, type Scene, STANDBY, withRegion } from '../../placements.ts';
import { statusOf } from '../../status-world.ts';

function place(scene: Scene = {}, web = 1, orders = 0): Placement {
  const base = placementOf({ home: 'failing', dns: [STANDBY], takesRemoteWrites: true, ...scene });
  const count = (running: number) => ({ ...known({ desired: running, running }), at: base.at });
  return withRegion(base, STANDBY, { services: { web: count(web), orders: count(orders) } });
}

test.each([
  ['at-risk', 'failing'],
  ['served', 'ok'],
] as const)('an all-clear (%s) names the capacity that an idle standby lacks', (service, home) => {
  const samples = [{ placement: place({ home }), lostSince: {} }];
  const change = buildAvailabilityChange(shop(), HOME, { was: 'not-served', service }, samples);
  expect(formatHeadline('shop', shop(), change)).toContain(
    'us-west-2 runs 1 of the 6 tasks that web needs, and 0 of 3 for orders. `/dr promote shop` starts them.',
  );
  expect(formatHeadline('shop', { ...shop(), mode: 'observe' }, change)).toMatch(/for orders\.$/);
});

test.each([
  ['users are at home', place({ home: 'ok', dns: [HOME] })],
  ['it runs its minimum', place({}, 4, 2)],
  ['no user can write', place({ takesRemoteWrites: false })],
  ['both regions serve', { ...place({ home: 'ok', dns: [HOME, STANDBY] }), resolvedTo: [STANDBY] }],
])('the standby’s capacity is no finding while %s', (_, placement) => {
  expect(describeIdleStandby(placement, shop())).toBeUndefined();
});

test('the status names the missing capacity, needs attention, and offers the promote', () => {
  const status = statusOf(
    { scene: { verdict: 'healthy', lag: { lag_ms: 12, age_s: 20 }, traffic: 'standby' } },
    config(),
  );
  expect(status.says).toContain('us-west-2 runs 1 of the 6 tasks that web needs');
  expect(formatStatusList([status])).toMatch(/1 needs attention\*\n.*for orders.\* `\/dr promote shop` starts them/);
  expect(renderNextButtons(status)).toMatchObject([{ action_id: 'modal:open-promote' }]);
});
