import { getStandbyCheckId, servesBoth } from '../../core/base/config/serves.ts';
import { hasDials } from '../../core/base/config/traffic-zone.ts';
import type { DeploymentTarget } from '../deployment-target.ts';
import { buildGlobalArn } from '../deployment-target.ts';
import { allowDatabaseAccess } from './database-kinds.ts';
import type { Grant } from './grant.ts';
import { grantIfAnyResource, listApplications, markReadOnly } from './grant.ts';
import { allowTurnDials } from './switches.ts';

const allowOnStandbyChecks = (deployment: DeploymentTarget, sid: string, action: string): readonly Grant[] =>
  grantIfAnyResource({
    sid,
    actions: [action],
    resources: listApplications(deployment)
      .flatMap((app) => getStandbyCheckId(app) ?? [])
      .map((id) => buildGlobalArn('route53', `healthcheck/${id}`)),
  });

/** The right to see whether the standby of an application with `serves: both` is taken out of rotation. */
export const allowReadRotation = (deployment: DeploymentTarget): readonly Grant[] =>
  markReadOnly(allowOnStandbyChecks(deployment, 'SeeStandbyChecks', 'route53:GetHealthCheck'));

/** The rights of the step `set-rotation`. They cover only the applications with `serves: both`. */
export function allowSetRotation(deployment: DeploymentTarget): readonly Grant[] {
  const { scopedConfig } = deployment;
  const applications = Object.fromEntries(
    Object.entries(scopedConfig.applications).filter(([, app]) => servesBoth(app)),
  );
  return [
    ...allowReadRotation(deployment),
    ...allowOnStandbyChecks(deployment, 'PinStandbyChecks', 'route53:UpdateHealthCheck'),
    ...allowTurnDials(
      Object.values(applications)
        .map(({ traffic }) => traffic)
        .filter(hasDials),
    ),
    ...allowDatabaseAccess(
      'readMembers',
      'readParts',
    )({ ...deployment, scopedConfig: { ...scopedConfig, applications } }),
  ];
}
