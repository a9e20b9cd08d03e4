import { formatCount } from '../../../base/units.ts';
import {
  type CheckOutcome,
  checkEachAt,
  fail,
  markNotChecked,
  PASS,
  type ReadinessCheck,
  warn,
} from '../../../checks/check.ts';
import { markDeployment } from '../../../checks/withheld-deployments.ts';
import { ZONES_CHECK } from '../../checks.ts';
import { countFreeAddresses, formatAddSubnetFix, type Subnet } from '../../subnets.ts';
import { readSubnets } from './networks.ts';
import { listEcsServicePairs, type RegionalEcsService, readEcsService } from './services.ts';

export const subnetZonesCheck: ReadinessCheck = {
  ...ZONES_CHECK,
  run: ({ app, read, isIntendedInStandby }) =>
    checkEachAt(listEcsServicePairs(app), async ({ home, standby }) => {
      // Each task set has its own network and launch type (ECS API reference, CreateTaskSet), which no check reads.
      if ((await readEcsService(read, standby)).deploymentController?.type === 'EXTERNAL')
        return markNotChecked(
          `the subnets, security groups and launch type of ${standby.config.name}, which has an external controller`,
        );

      const standbySubnets = await readSubnets(read, standby);
      if (standbySubnets.length === 0) return markNotChecked(`the subnets of ${standby.config.name}’s hosts`);
      const homeSubnets = await readSubnets(read, home);
      return [
        ...warnOfUnusableSubnets(standby, standbySubnets),
        checkFreeAddresses(standby, standbySubnets),
        checkZoneCount(standby, standbySubnets, homeSubnets),
        ...(isIntendedInStandby && homeSubnets.length > 0 ? [checkZoneCount(home, homeSubnets, standbySubnets)] : []),
      ];
    }),
};

const warnOfUnusableSubnets = (
  { id, label }: RegionalEcsService,
  subnets: readonly Subnet[],
): readonly CheckOutcome[] =>
  subnets
    .filter(({ State }) => /^(failed|unavailable)/.test(State))
    .map(({ SubnetId, State }) =>
      warn(
        `subnet ${id} ${SubnetId}`,
        `the subnet ${SubnetId} of ${label} is ${State}`,
        'give the service another subnet in its place',
      ),
    );

/** Checks the addresses for the tasks that a promote adds. Running tasks already have theirs. Pure. */
function checkFreeAddresses(
  { id, config, region, label }: RegionalEcsService,
  subnets: readonly Subnet[],
): CheckOutcome {
  const freeAddressCount = countFreeAddresses(subnets);
  const { active, idle } = config;
  const fix = formatAddSubnetFix(region, subnets, 'service');
  const formatShortage = (taskCount: number): string =>
    `the subnets of ${label} have no addresses for ${formatCount(taskCount, 'task')}`;
  if (freeAddressCount < active.desired - idle.desired)
    return fail(`addresses ${id} ${active.desired}`, formatShortage(active.desired), fix);
  return freeAddressCount < active.max - idle.desired
    ? warn(`addresses ${id} ${active.max}`, formatShortage(active.max), fix)
    : PASS;
}

function checkZoneCount(
  { id, config, side, region, label }: RegionalEcsService,
  ownSubnets: readonly Subnet[],
  otherSubnets: readonly Subnet[],
): CheckOutcome {
  const listZones = (subnets: readonly Subnet[]): readonly string[] =>
    [...new Set(subnets.map((subnet) => subnet.AvailabilityZone))].toSorted();
  const [ownZones, otherZones] = [listZones(ownSubnets), listZones(otherSubnets)];
  const { cluster, service } = config[side];
  const fix = `aws ecs update-service --region ${region} --cluster ${cluster} --service ${service} --network-configuration 'awsvpcConfiguration={subnets=[...],securityGroups=[...],assignPublicIp=...}' # repeat its present values, or they are reset. It replaces running tasks`;
  return ownZones.length < otherZones.length
    ? markDeployment(
        region,
        warn(
          `zones ${id} ${ownZones.join()} ${otherZones.length}`,
          `${label} has subnets in ${ownZones.join(', ')} only, and ${side === 'home' ? 'in the standby' : 'at home'} in ${otherZones.length} zones`,
          fix,
        ),
      )
    : PASS;
}
