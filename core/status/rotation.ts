import type { ApplicationConfig } from '../base/config/schema.ts';
import { servesBoth } from '../base/config/serves.ts';
import type { WatchFindings } from '../plan/assessment/watch-findings.ts';
import { doChecksPass, getChecks, isAnswerCutShort } from '../plan/health/checks.ts';
import type { Placement } from '../plan/placement/placement.ts';
import { canWriteIfRoutedTo, getRegionPlacement } from '../plan/placement/placement.ts';
import { isOutage, summarizeUsers } from '../plan/placement/users.ts';
import { formatStandbyOut } from '../traffic/rotation.ts';
import { findFailingRegion, formatTakeOutCommand } from '../watch/both-regions.ts';
import type { ApplicationStatus } from './data.ts';

/** Where both regions serve, returns the one that fails its users: as observed, or else as the open alert says. Pure. */
export function findRegionFailingUsers(
  placement: Placement,
  app: ApplicationConfig,
  { alert }: WatchFindings,
): string | undefined {
  const failing = findFailingRegion(placement, app);
  if (failing !== undefined && !failing.isServing)
    return isInconclusive(placement, failing.region) ? alert?.failingRegion : failing.region;
  return isOutage(summarizeUsers(placement)) ? undefined : alert?.failingRegion;
}

/** Returns whether the region's checks have no answer yet, or only one in ten failed. */
function isInconclusive(placement: Placement, region: string): boolean {
  const { frontDoor } = getRegionPlacement(placement, region);
  const canWrite = canWriteIfRoutedTo(placement, region);
  const isNoise = canWrite.known && canWrite.value && frontDoor.known && doChecksPass(getChecks(frontDoor.value));
  return isNoise || isAnswerCutShort(frontDoor);
}

/** Returns the `rotation` field of the standby's status, or {} unless the application has `serves: both`. Pure. */
export function toRotationStatus(
  placement: Placement,
  app: ApplicationConfig,
  findings: WatchFindings,
): Pick<ApplicationStatus['standby'], 'rotation'> {
  if (!servesBoth(app)) return {};
  if (placement.isStandbyOut) return { rotation: 'out' };
  return { rotation: findRegionFailingUsers(placement, app, findings) === app.standby ? 'failing' : 'in' };
}

/**
 * With `serves: both`, returns a clause that advises taking a failing standby out, or putting it back. Undefined if
 * neither applies.
 */
export function formatRotationAdvice(
  {
    application,
    operation,
    standby: { region, rotation },
  }: Pick<ApplicationStatus, 'application' | 'operation' | 'standby'>,
  isAway: boolean,
): string | undefined {
  if (operation !== null) return undefined;
  if (rotation === 'out') return formatStandbyOut(application, region, isAway);
  return rotation === 'failing' ? `${region} fails: \`${formatTakeOutCommand(application, { region })}\`` : undefined;
}
