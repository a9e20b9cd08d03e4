import type { ApplicationConfig } from '../../base/config/schema.ts';
import { servesBoth } from '../../base/config/serves.ts';
import type { Placement } from '../../plan/placement.ts';
import { formatStandbyOut } from '../../traffic/rotation.ts';
import { findFailingRegion, formatTakeOutCommand } from '../watch/both-regions.ts';
import type { ApplicationStatus } from './data.ts';

/** Returns a field of the standby's status, which only an application with `serves: both` has. Pure. */
export function toRotationStatus(
  placement: Placement,
  app: ApplicationConfig,
): Pick<ApplicationStatus['standby'], 'rotation'> {
  if (!servesBoth(app)) return {};
  if (placement.isStandbyOut) return { rotation: 'out' };
  const failing = findFailingRegion(placement, app);
  return { rotation: failing?.region === app.standby && !failing.isServing ? 'failing' : 'in' };
}

/** Returns the command that the standby of two serving regions needs, as a clause. Undefined if it needs none. */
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
