import { shellQuote } from '../../base/shell.ts';
import type { ComputeRules, ServiceOfKind } from '../rules.ts';
import { INSTANCE_STARTING_PROCESSES } from './scaling.ts';
import { EC2_SCRIPT } from './script.ts';

export const createEc2Rules = (service: ServiceOfKind<'ec2'>): ComputeRules => ({
  title: 'EC2 Auto Scaling',
  countNoun: 'instance',
  calls: { scale: ['autoscaling:UpdateAutoScalingGroup'], suspend: ['autoscaling:SuspendProcesses'], restart: [] },
  scalingPartsToSuspend: INSTANCE_STARTING_PROCESSES,
  hasSeparateBoundsApi: false,
  listScaleCommands: (side, region, { min, desired, max }) => {
    const group = `--region ${region} --auto-scaling-group-name ${shellQuote(service[side].group)}`;
    const update = `aws autoscaling update-auto-scaling-group ${group} --min-size ${min} --max-size ${max} --desired-capacity ${desired}`;
    return desired === 0
      ? [
          `aws autoscaling suspend-processes ${group} --scaling-processes ${INSTANCE_STARTING_PROCESSES.join(' ')}`,
          update,
        ]
      : [update, `aws autoscaling resume-processes ${group}`];
  },
  listRestartCommands: () => [],
  getScriptValues: (side) => ({ SERVICE: service[side].group }),
  script: EC2_SCRIPT,
});
