import { normalizeHostName } from '../../aws/alias.ts';
import { listFurtherEntrances } from '../../base/config/entrances.ts';
import type { TrafficConfig } from '../../base/config/schema.ts';

interface BalancedService {
  readonly name: string;
  /** The host names of its target group's load balancers in the move's target region. */
  readonly balancerHosts: readonly string[];
}

const isBehind = ({ balancerHosts }: BalancedService, target: string): boolean =>
  balancerHosts.map(normalizeHostName).includes(normalizeHostName(target));

/**
 * Returns the services that serve only further entrances. A service without a load balancer counts only if such an
 * entrance has no other service, while the main one has: its load balancer was probably deleted.
 */
export function listEntranceServices(traffic: TrafficConfig, services: readonly BalancedService[]): readonly string[] {
  const targets = listFurtherEntrances(traffic).map(({ standby }) => standby.target);
  const hasService = (target: string): boolean => services.some((service) => isBehind(service, target));
  // A main entrance without a service of its own may be a gateway or proxy in front of any of the others.
  if (!hasService(traffic.standby.target)) return [];
  return services
    .filter((service) => !isBehind(service, traffic.standby.target))
    .filter((service) =>
      targets.some((target) => (service.balancerHosts.length === 0 ? !hasService(target) : isBehind(service, target))),
    )
    .map(({ name }) => name);
}
