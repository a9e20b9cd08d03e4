import { STANDBY_CHECK_ID, withBothRegions } from '../../../sandbox/rehearsal/scenarios/both-regions.ts';
import { HOME } from '../../sandbox/world/bare-world.ts';
import type { Break } from './account.ts';

const changeStandbyCheck = (change: object): Break[2] => ({
  config: withBothRegions,
  plant: ({ call }) => call('route-53', 'UpdateHealthCheck', { HealthCheckId: STANDBY_CHECK_ID, ...change }, HOME),
});

/** The standby of an application with `serves: both` has no users, or could not lose them. */
export const BROKEN_ROTATIONS: readonly Break[] = [
  ['both-regions', 'warn: /dr put-back shop', changeStandbyCheck({ Disabled: true, Inverted: true })],
  ['both-regions', 'warn: is disabled, so users stay', changeStandbyCheck({ Disabled: true })],
  ['both-regions', 'fail: is inverted', changeStandbyCheck({ Inverted: true })],
];
