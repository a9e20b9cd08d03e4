import type { StepCheckData } from '../../base/check-results.ts';
import type { ApplicationConfig } from '../../base/config/schema.ts';
import {
  DRILL_CHECK_DEFAULTS,
  describeReversibleStep,
  notApplicable,
  type StepDefinition,
} from '../../engine/step-definition.ts';
import { STEP_RULES } from '../../engine/steps.ts';
import { isWorkerService, listCapacityCalls } from '../../plan/capacity-calls.ts';

type Services = Pick<ApplicationConfig, 'services'>;

/** Returns the services behind the load balancer. If muster.yaml names no target group, any of them may be. */
function listLoadBalancedServices({ services }: Services): Services['services'] {
  const servicesWithTargetGroup = services.filter(({ standby }) => standby.targetGroupArn !== undefined);
  return servicesWithTargetGroup.length > 0 ? servicesWithTargetGroup : services;
}

/** Returns the names of the services behind the load balancer that run no task while the region stands by. */
export const listBalancedServicesIdleAtZero = (app: Services): readonly string[] =>
  listLoadBalancedServices(app)
    .filter(({ idle }) => idle.desired === 0)
    .map(({ name }) => name);

/** Nothing answers in the standby until the scale test has started a share of the active capacity. */
export const isStandbyEmpty = (app: Services): boolean =>
  listBalancedServicesIdleAtZero(app).length > 0 &&
  listBalancedServicesIdleAtZero(app).length === listLoadBalancedServices(app).length;

export const scaleTest: StepDefinition<'scale-test', StepCheckData> = {
  ...DRILL_CHECK_DEFAULTS,
  ...STEP_RULES['scale-test'],
  id: 'scale-test',
  comment: 'Starts a share of the active capacity in the standby, and waits until it is healthy.',
  permissions: ['read-capacity:to', 'set-capacity:to', 'suspend-scaling:to'],
  describe: (plan, { drill, services }) => {
    if (drill?.scaleOut_percent === undefined) return notApplicable('drill.scaleOut_percent is not set in muster.yaml');
    const calls = listCapacityCalls(services.filter((service) => !isWorkerService(service)));
    return calls.length === 0
      ? notApplicable('the application has no service that may run in both regions')
      : describeReversibleStep(plan.to, calls, `${drill.scaleOut_percent} % of the active capacity, and back again`);
  },
};
