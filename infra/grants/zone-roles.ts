import { listForeignZones, toWriteRole } from '../../core/base/config/zone-roles.ts';
import type { DeploymentTarget } from '../deployment-target.ts';
import { type Grant, grantIfAnyResource, listApplications } from './grant.ts';

export const ZONE_ROLES_SID = 'SeeZonesByRole';
export const ZONE_WRITE_ROLES_SID = 'ChangeZonesByRole';

/** These functions list only a drill's test record, which is never in another account. */
const TEST_RECORD_READERS: readonly string[] = ['step-test-record', 'step-clean-up'];

/** Lets a function assume a zone's roles only if its grants would let it list or change that zone in its own account. */
export function allowAssumeZoneRoles(
  name: string,
  deployment: DeploymentTarget,
  listGrants: () => readonly Grant[],
): readonly Grant[] {
  const zones = listApplications(deployment).flatMap(({ traffic }) => listForeignZones(traffic));
  if (zones.length === 0 || TEST_RECORD_READERS.includes(name)) return [];
  const grants = listGrants();
  const listRoles = (action: string): readonly string[] => {
    const ids = grants
      .filter(({ actions }) => actions.includes(action))
      .flatMap(({ resources }) => resources.map((arn) => arn.split(':hostedzone/')[1]));
    const covered = zones.filter(({ hostedZoneId }) => ids.includes(hostedZoneId) || ids.includes('*'));
    return [...new Set(covered.map(({ zoneRole }) => zoneRole))];
  };
  const actions = ['sts:AssumeRole'];
  const [readRoles, changeRoles] = [
    listRoles('route53:ListResourceRecordSets'),
    listRoles('route53:ChangeResourceRecordSets'),
  ];
  return [
    ...grantIfAnyResource({ sid: ZONE_ROLES_SID, actions, isReadOnly: true, resources: readRoles }),
    ...grantIfAnyResource({ sid: ZONE_WRITE_ROLES_SID, actions, resources: changeRoles.map(toWriteRole) }),
  ];
}
