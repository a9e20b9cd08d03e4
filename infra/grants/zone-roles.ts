import { listForeignZones } from '../../core/base/config/zone-roles.ts';
import type { DeploymentTarget } from '../deployment-target.ts';
import { type Grant, grantIfAnyResource, listApplications } from './grant.ts';

export const ZONE_ROLES_SID = 'SeeZonesByRole';

/** These functions list only a drill's test record, which is never in another account. */
const TEST_RECORD_READERS: readonly string[] = ['step-test-record', 'step-clean-up'];

/** Lets a function assume a zone's role only if its grants would let it list that zone in its own account. */
export function allowAssumeZoneRoles(
  name: string,
  deployment: DeploymentTarget,
  listGrants: () => readonly Grant[],
): readonly Grant[] {
  const zones = listApplications(deployment).flatMap(({ traffic }) => listForeignZones(traffic));
  if (zones.length === 0 || TEST_RECORD_READERS.includes(name)) return [];
  const listableIds = listGrants()
    .filter(({ actions }) => actions.includes('route53:ListResourceRecordSets'))
    .flatMap(({ resources }) => resources.map((arn) => arn.split(':hostedzone/')[1]));
  const listable = zones.filter(({ hostedZoneId }) => listableIds.includes(hostedZoneId) || listableIds.includes('*'));
  return grantIfAnyResource({
    sid: ZONE_ROLES_SID,
    actions: ['sts:AssumeRole'],
    isReadOnly: true,
    resources: [...new Set(listable.map(({ zoneRole }) => zoneRole))],
  });
}
