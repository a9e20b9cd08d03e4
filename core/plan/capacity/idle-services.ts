import type { ApplicationConfig } from '../../base/config/schema.ts';

type AppServices = Pick<ApplicationConfig, 'services'>;

/** Returns the services behind the load balancer, or all services if muster.yaml names no target group. */
export function listLoadBalancedServices({ services }: AppServices): AppServices['services'] {
  const servicesWithTargetGroup = services.filter(({ standby }) => standby.targetGroupArn !== undefined);
  return servicesWithTargetGroup.length > 0 ? servicesWithTargetGroup : services;
}

/** Returns the names of the services behind the load balancer that run no task while the region stands by. */
export const listBalancedServicesIdleAtZero = (app: AppServices): readonly string[] =>
  listLoadBalancedServices(app)
    .filter(({ idle }) => idle.desired === 0)
    .map(({ name }) => name);

/**
 * Returns whether all load-balanced services idle at 0 tasks. In a drill, the standby then responds only after
 * `scale-test` starts some.
 */
export const isStandbyEmpty = (app: AppServices): boolean =>
  listBalancedServicesIdleAtZero(app).length > 0 &&
  listBalancedServicesIdleAtZero(app).length === listLoadBalancedServices(app).length;
