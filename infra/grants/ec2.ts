import type { Side } from '../../core/base/side.ts';
import { SCALING_GROUP_READ_ACTIONS } from '../../core/checks/actions.ts';
import { listServicesOfKind } from '../../core/compute/rules.ts';
import { arn, type DeploymentTarget } from '../deployment-target.ts';
import { allowOnAllResourcesIfServices, type ComputeGrants } from './compute.ts';
import { collectFromSides, grantIfAnyResource } from './grant.ts';

const listAutoScalingGroupArns = (deployment: DeploymentTarget, sides: readonly Side[]): readonly string[] =>
  collectFromSides(deployment, sides, (app, side) =>
    listServicesOfKind(app, 'ec2').map((service) =>
      arn('autoscaling', app[side], `autoScalingGroup:*:autoScalingGroupName/${service[side].group}`),
    ),
  );

const allowOnScalingGroups =
  (sid: string, actions: readonly string[]) => (deployment: DeploymentTarget, sides: readonly Side[]) =>
    grantIfAnyResource({
      sid,
      actions,
      resources: listAutoScalingGroupArns(deployment, sides),
      wildcardReason: 'a group’s ARN holds an id that AWS makes up beside its name',
    });

export const EC2_GRANTS: ComputeGrants = {
  readTargetGroups: null,
  readCounts: allowOnAllResourcesIfServices(
    'SeeGroups',
    'autoscaling:DescribeAutoScalingGroups',
    listAutoScalingGroupArns,
  ),
  readBounds: null,
  readActivities: allowOnAllResourcesIfServices(
    'SeeGroupActivities',
    'autoscaling:DescribeScalingActivities',
    listAutoScalingGroupArns,
  ),
  readScheduledActions: allowOnAllResourcesIfServices(
    'SeeGroupSchedules',
    'autoscaling:DescribeScheduledActions',
    listAutoScalingGroupArns,
  ),
  setCapacity: allowOnScalingGroups('SetGroups', ['autoscaling:UpdateAutoScalingGroup']),
  setWithoutRead: null,
  suspendScaling: allowOnScalingGroups('SuspendGroups', [
    'autoscaling:SuspendProcesses',
    'autoscaling:ResumeProcesses',
  ]),
  replaceTasks: null,
  check: (deployment, sides) => {
    if (listAutoScalingGroupArns(deployment, sides).length === 0) return [];
    const quotasArn = arn('servicequotas', deployment.region, 'ec2/*');
    return [
      {
        sid: 'ReadLaunches',
        actions: SCALING_GROUP_READ_ACTIONS,
        resources: ['*'],
        wildcardReason: 'these have no resource-level permissions',
      },
      {
        sid: 'ReadInstanceQuotas',
        actions: ['servicequotas:GetServiceQuota'],
        resources: [quotasArn],
        wildcardReason: 'each family of instances has its quota',
      },
    ];
  },
};
