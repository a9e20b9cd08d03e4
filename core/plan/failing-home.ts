import { type Checks, doChecksPass, formatChecks, getChecks } from './health/checks.ts';
import { getRegionPlacement, type Placement } from './placement/placement.ts';

/** Returns home's checks if it fails too many. Undefined if none passes and home is not expected to serve yet. */
export function findFailingHomeChecks(home: string, placement: Placement, shouldServe: boolean): Checks | undefined {
  const { frontDoor } = getRegionPlacement(placement, home);
  const checks = frontDoor.known ? getChecks(frontDoor.value) : undefined;
  return checks && !doChecksPass(checks) && (shouldServe || checks.ok > 0) ? checks : undefined;
}

export const formatFailingHome = (home: string, checks: Checks): string =>
  `Users move to ${home}, where only ${formatChecks(checks)}`;
