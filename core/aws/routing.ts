import type { Routing } from '../base/config/traffic.ts';

/** The properties of a record set from which `traffic.routing` is inferred. */
export interface RoutedSet {
  /** As `formatRoutingPolicy` returns it, such as `weight 70`. Undefined for a simple set. */
  readonly routing: string | undefined;
  readonly isCname: boolean;
  /** True if the set points at the application, in either region. */
  readonly isApplicationSet: boolean;
}

/** Returns the `traffic.routing` value that describes these sets, or undefined if no value matches their policy. Pure. */
export function inferRoutingSetting(sets: readonly RoutedSet[]): Routing | undefined {
  const [first] = sets;
  if (first?.routing === undefined) return first?.isCname === true ? 'cname' : 'simple';
  const hasSeveralAppSets = sets.filter(({ isApplicationSet }) => isApplicationSet).length > 1;
  const [policy] = first.routing.split(' ');
  if (policy === 'failover') return hasSeveralAppSets ? 'failover' : 'failover-page';
  if (policy === 'weight') return hasSeveralAppSets ? 'weighted' : 'weighted-page';
  return policy === 'latency' || policy === 'geolocation' ? policy : undefined;
}
