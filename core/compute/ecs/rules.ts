import { shellQuote } from '../../base/shell.ts';
import type { ComputeRules, ServiceOfKind } from '../rules.ts';
import { ECS_SUSPEND_FLAGS } from './scaling.ts';
import { ECS_SCRIPT } from './script.ts';

export const createEcsRules = (service: ServiceOfKind<'ecs'>): ComputeRules => ({
  title: 'ECS',
  neededApi: 'ECS',
  countNoun: 'task',
  isServerless: false,
  drainsBeforeStop: true,
  callsByPurpose: {
    scale: ['application-autoscaling:RegisterScalableTarget', 'ecs:UpdateService'],
    // RegisterScalableTarget suspends scaling too.
    suspend: [],
    restart: ['ecs:UpdateService', 'ecs:StopTask'],
  },
  scalingPartsToSuspend: ECS_SUSPEND_FLAGS,
  hasSeparateBoundsApi: true,
  canLackBounds: true,
  listScaleCommands: (side, region, { min, desired, max }) => {
    const target = service[side];
    const suspendedState = ECS_SUSPEND_FLAGS.map((name) => `${name}=${desired === 0}`).join();
    // Set min and max before the desired count, or auto scaling would revert the count.
    return [
      `aws application-autoscaling register-scalable-target --region ${region} --service-namespace ecs --resource-id ${shellQuote(`service/${target.cluster}/${target.service}`)} --scalable-dimension ecs:service:DesiredCount --min-capacity ${min} --max-capacity ${max} --suspended-state ${suspendedState}`,
      `${formatUpdateServiceCommand(target, region)} --desired-count ${desired} --query 'service.[desiredCount,runningCount]'`,
    ];
  },
  formatStoppingCommand: (side, region) => {
    const options = `--region ${region} --cluster ${shellQuote(service[side].cluster)} --output text`;
    return `aws ecs list-tasks ${options} --service-name ${shellQuote(service[side].service)} --desired-status STOPPED --query taskArns | xargs -r -n 100 aws ecs describe-tasks ${options} --query "tasks[?lastStatus!='STOPPED'].lastStatus" --tasks`;
  },
  formatEventsCommand: (side, region) =>
    `aws ecs describe-services --region ${region} --cluster ${shellQuote(service[side].cluster)} --services ${shellQuote(service[side].service)} --query 'services[0].events[:20]'`,
  listRestartCommands: (side, region) => [
    `${formatUpdateServiceCommand(service[side], region)} --force-new-deployment --query service.serviceName`,
  ],
  formatRestartFallback: (side, region) => {
    const options = `--region ${region} --cluster ${shellQuote(service[side].cluster)}`;
    return `If CodeDeploy or an external controller deploys ${service.name}, run \`aws ecs list-tasks ${options} --service-name ${shellQuote(service[side].service)}\`. Then run \`aws ecs stop-task ${options} --task TASK_ARN\` for one task at a time, and wait until its replacement is healthy.`;
  },
  formatImageUpdate: (side, region) =>
    `${formatUpdateServiceCommand(service[side], region)} --task-definition FAMILY:REVISION --force-new-deployment # replaces running tasks. If CodeDeploy controls the service, deploy with CodeDeploy`,
  advice: {
    stopResult: 'a desired count of 0',
    startFailure: 'the events of the service in the console say why its tasks do not start',
    scaleNote: 'A service without scaling needs no `register-scalable-target`.',
  },
  getScriptVariables: (side) => ({ CLUSTER: service[side].cluster, SERVICE: service[side].service }),
  script: ECS_SCRIPT,
});

const formatUpdateServiceCommand = ({ cluster, service }: ServiceOfKind<'ecs'>['home'], region: string): string =>
  `aws ecs update-service --region ${region} --cluster ${shellQuote(cluster)} --service ${shellQuote(service)}`;
