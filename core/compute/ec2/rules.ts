import { shellQuote } from '../../base/shell.ts';
import type { ComputeRules, ServiceOfKind } from '../rules.ts';
import { INSTANCE_STARTING_PROCESSES } from './scaling.ts';
import { EC2_SCRIPT } from './script.ts';

export const createEc2Rules = (service: ServiceOfKind<'ec2'>): ComputeRules => ({
  title: 'EC2 Auto Scaling',
  neededApi: 'EC2 Auto Scaling',
  countNoun: 'instance',
  isServerless: false,
  drainsBeforeStop: true,
  callsByPurpose: {
    scale: ['autoscaling:UpdateAutoScalingGroup'],
    suspend: ['autoscaling:SuspendProcesses'],
    restart: [],
  },
  scalingPartsToSuspend: INSTANCE_STARTING_PROCESSES,
  hasSeparateBoundsApi: false,
  canLackBounds: false,
  listScaleCommands: (side, region, { min, desired, max }) => {
    const groupOptions = `--region ${region} --auto-scaling-group-name ${shellQuote(service[side].group)}`;
    const updateCommand = `aws autoscaling update-auto-scaling-group ${groupOptions} --min-size ${min} --max-size ${max} --desired-capacity ${desired}`;
    return desired === 0
      ? [
          `aws autoscaling suspend-processes ${groupOptions} --scaling-processes ${INSTANCE_STARTING_PROCESSES.join(' ')}`,
          updateCommand,
        ]
      : [updateCommand, `aws autoscaling resume-processes ${groupOptions}`];
  },
  formatStoppingCommand: (side, region) =>
    `aws autoscaling describe-auto-scaling-groups --region ${region} --auto-scaling-group-names ${shellQuote(service[side].group)} --query 'AutoScalingGroups[].Instances[].LifecycleState' --output text`,
  formatEventsCommand: (side, region) =>
    `aws autoscaling describe-scaling-activities --region ${region} --auto-scaling-group-name ${shellQuote(service[side].group)} --max-items 10`,
  listRestartCommands: () => [],
  formatImageUpdate: (side, region) =>
    `aws autoscaling update-auto-scaling-group --region ${region} --auto-scaling-group-name ${shellQuote(service[side].group)} --launch-template LaunchTemplateName=NAME,Version=NUMBER # with a mixed instances policy, change the version in that policy instead. Delete a warm pool too: it keeps the old image`,
  advice: {
    stopResult: 'no message from EC2 Auto Scaling',
    startFailure: 'the activity history of the group in the console says why its instances do not start',
  },
  getScriptVariables: (side) => ({ SERVICE: service[side].group }),
  script: EC2_SCRIPT,
});
