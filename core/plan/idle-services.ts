import type { ApplicationConfig } from '../base/config/schema.ts';

type AppServices = Pick<ApplicationConfig, 'services'>;

/** Returns the services behind the load balancer. If muster.yaml names no target group, any of them may be. */
export function listLoadBalancedServices({ services }: AppServices): AppServices['services'] {
  const servicesWithTargetGroup = services.filter(({ standby }) => standby.targetGroupArn !== undefined);
  return servicesWithTargetGroup.length > 0 ? servicesWithTargetGroup : services;
}

/** Returns the names of the services behind the load balancer that run no task while the region stands by. */
export const listBalancedServicesIdleAtZero = (app: AppServices): readonly string[] =>
  listLoadBalancedServices(app)
    .filter(({ idle }) => idle.desired === 0)
    .map(({ name }) => name);

/** Nothing answers in the standby until the scale test has started a share of the active capacity. */
export const isStandbyEmpty = (app: AppServices): boolean =>
  listBalancedServicesIdleAtZero(app).length > 0 &&
  listBalancedServicesIdleAtZero(app).length === listLoadBalancedServices(app).length;
