import { ROUTE_53_REGION } from '../../aws/record-sets.ts';
import type { ApplicationConfig } from '../../base/config/schema.ts';
import { servesBoth } from '../../base/config/serves.ts';
import { listZoneRoles } from '../../base/config/zone-roles.ts';
import { mayMove } from '../../base/mode.ts';
import { formatRaiseCommand } from '../../base/printed-commands.ts';
import { isSingleSet } from './rules.ts';

/** Begins a fix until the mode is `move`, because `stop` fails its own checks before the failover pair exists. */
export const DEFERRED_FIX_PREFIX = 'when Muster is to move users, ';

export const STOP_BY_HAND_FIX = 'use the strategy stop (docs/start/traffic.md)';

/** Setup reaches no other account, and respects an accepted risk. */
export const maySetupChangeStrategy = ({ account, traffic, readiness }: ApplicationConfig): boolean =>
  account === undefined &&
  listZoneRoles(traffic).length === 0 &&
  !readiness?.leaveOut.some(({ check }) => check === 'needs-home');

/** Returns the fix of a failing `needs-home`. */
export const formatStopFix = (appName: string, app: ApplicationConfig): string =>
  maySetupChangeStrategy(app) ? `use the strategy stop: run ${formatRaiseCommand(appName)}` : STOP_BY_HAND_FIX;

/**
 * Returns how to change to the strategy `stop` if the loss of home would also stop the record changes, or else
 * undefined. `stop` cannot serve from both regions.
 */
export function formatStopAdvice(appName: string, app: ApplicationConfig): string | undefined {
  if (app.traffic.strategy !== 'record' || app.home !== ROUTE_53_REGION || servesBoth(app)) return undefined;
  // Several record sets may fail over by themselves, and setup then leaves them.
  const fix = isSingleSet(app.traffic) ? formatStopFix(appName, app) : STOP_BY_HAND_FIX;
  return `${mayMove(app) ? '' : DEFERRED_FIX_PREFIX}${fix}`;
}
