import { listFurtherEntrances } from '../../core/base/config/entrances.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { SIDES } from '../../core/base/side.ts';
import { restartsTasks } from '../../core/config/task-restart.ts';
import { hasSwitches } from '../../core/drivers/switches.ts';
import type { DeploymentTarget } from '../deployment-target.ts';
import { type Grant, grantReadOnAllResources, listApplications } from './grant.ts';

/** The functions that wait for services while users are down, and for which applications they do. */
const WAITS_BY_FUNCTION: Readonly<Record<string, (app: ApplicationConfig) => boolean>> = {
  'step-scale-out': () => true,
  'step-set-switches': hasSwitches,
  'step-restart-tasks': restartsTasks,
};

/** The right to see which entrance a service belongs to (lambdas/steps/entrance-services.ts). */
export const allowReadEntranceServices = (name: string, deployment: DeploymentTarget): readonly Grant[] =>
  grantReadOnAllResources(
    'SeeEntranceServices',
    ['elasticloadbalancing:DescribeLoadBalancers', 'elasticloadbalancing:DescribeTargetGroups'],
    listApplications(deployment).some(
      (app) =>
        WAITS_BY_FUNCTION[name]?.(app) &&
        listFurtherEntrances(app.traffic).length > 0 &&
        app.services.some((service) => SIDES.some((side) => service[side].targetGroupArn !== undefined)),
    ),
    'the Describe actions of Elastic Load Balancing have no resource-level permissions',
  );
