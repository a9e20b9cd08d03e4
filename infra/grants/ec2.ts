import type { Side } from '../../core/base/side.ts';
import { EC2_ACTIONS } from '../../core/checks/actions.ts';
import { listServicesOfKind } from '../../core/compute/rules.ts';
import { arn, type DeploymentTarget } from '../deployment-target.ts';
import { allowUnscoped, type ComputeGrants } from './compute.ts';
import { collectFromSides, grantIfAny } from './grant.ts';

const listGroupArns = (deployment: DeploymentTarget, sides: readonly Side[]): readonly string[] =>
  collectFromSides(deployment, sides, (app, side) =>
    listServicesOfKind(app, 'ec2').map((service) =>
      arn('autoscaling', app[side], `autoScalingGroup:*:autoScalingGroupName/${service[side].group}`),
    ),
  );

const allowOnGroups =
  (sid: string, actions: readonly string[]) => (deployment: DeploymentTarget, sides: readonly Side[]) =>
    grantIfAny({
      sid,
      actions,
      resources: listGroupArns(deployment, sides),
      pattern: 'a group’s ARN holds an id that AWS makes up beside its name',
    });

export const EC2_GRANTS: ComputeGrants = {
  readTargetGroups: null,
  readCounts: allowUnscoped('SeeGroups', 'autoscaling:DescribeAutoScalingGroups', listGroupArns),
  readBounds: null,
  readActivities: allowUnscoped('SeeGroupActivities', 'autoscaling:DescribeScalingActivities', listGroupArns),
  readSchedules: allowUnscoped('SeeGroupSchedules', 'autoscaling:DescribeScheduledActions', listGroupArns),
  set: allowOnGroups('SetGroups', ['autoscaling:UpdateAutoScalingGroup']),
  setWithoutRead: null,
  suspend: allowOnGroups('SuspendGroups', ['autoscaling:SuspendProcesses', 'autoscaling:ResumeProcesses']),
  restart: null,
  check: (deployment, sides) => {
    if (listGroupArns(deployment, sides).length === 0) return [];
    const quotas = arn('servicequotas', deployment.region, 'ec2/*');
    return [
      {
        sid: 'ReadLaunches',
        actions: EC2_ACTIONS,
        resources: ['*'],
        pattern: 'these have no resource-level permissions',
      },
      {
        sid: 'ReadInstanceQuotas',
        actions: ['servicequotas:GetServiceQuota'],
        resources: [quotas],
        pattern: 'each family of instances has its quota',
      },
    ];
  },
};
