import * as v from 'valibot';
import { SIDES } from '../../base/side.ts';
import { formatCount } from '../../base/units.ts';
import { checkEach, pass, type ReadinessCheck, unlessAbsent } from '../../checks/check.ts';
import { listSchema } from '../../checks/response-schemas.ts';
import { checkScaling, type LoadReader, SCALING_CHECK, SERVICES_CHECK } from '../checks.ts';
import { listAutoScalingGroups, readAutoScalingGroup } from './checks/groups.ts';
import { images, launchTemplates, quotas } from './checks/launch.ts';
import { listSuspendedProcesses, parseGroupScheduledAction } from './scaling.ts';

const groups: ReadinessCheck = {
  ...SERVICES_CHECK,
  run: ({ app, read }) =>
    checkEach(
      SIDES.flatMap((side) => listAutoScalingGroups(app, side)),
      async (regional) => {
        const { Instances, DesiredCapacity } = await readAutoScalingGroup(read, regional);
        return pass(`${regional.label}: ${Instances.length} of ${formatCount(DesiredCapacity, 'instance')}`);
      },
    ),
};

const optionalNumber = v.optional(v.number());
const ScheduledAction = v.object({
  ScheduledActionName: v.string(),
  Recurrence: v.optional(v.string()),
  StartTime: v.optional(v.date()),
  MinSize: optionalNumber,
  MaxSize: optionalNumber,
  DesiredCapacity: optionalNumber,
});

const scaling: ReadinessCheck = {
  ...SCALING_CHECK,
  run: ({ app, read }) =>
    checkEach(listAutoScalingGroups(app, 'standby'), async (regional) => {
      const { service, region } = regional;
      const { group } = service.standby;
      const { SuspendedProcesses } = await readAutoScalingGroup(read, regional);
      const actions = await read({
        action: 'autoscaling:DescribeScheduledActions',
        region,
        input: { AutoScalingGroupName: group },
        answer: listSchema('ScheduledUpdateGroupActions', ScheduledAction),
      });
      return checkScaling(service, region, {
        suspended: listSuspendedProcesses(SuspendedProcesses),
        schedules: actions.map((action) => parseGroupScheduledAction(service.name, action)),
        deleteCommand: `aws autoscaling delete-scheduled-action --region ${region} --auto-scaling-group-name ${group}`,
      });
    }),
};

export const EC2_CHECKS: readonly ReadinessCheck[] = [groups, launchTemplates, images, quotas, scaling];

export const EC2_LOAD: LoadReader = {
  readCount: async (read, app, name) => {
    const sides = SIDES.flatMap((side) => listAutoScalingGroups(app, side)).filter(
      ({ service }) => service.name === name,
    );
    const found = await Promise.all(sides.map((regional) => unlessAbsent(readAutoScalingGroup(read, regional))));
    return Math.max(...found.map((group) => group?.DesiredCapacity ?? 0));
  },
  readShare: null,
};
