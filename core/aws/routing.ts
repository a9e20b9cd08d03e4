import type { Routing } from '../base/config/traffic.ts';

/** What the shape of a name depends on, of each of its record sets of one type. */
export interface RoutedSet {
  /** As `formatRoutingPolicy` returns it, such as `weight 70`. Undefined for a simple set. */
  readonly routing: string | undefined;
  readonly isCname: boolean;
  /** It leads to the application, in either region. */
  readonly isApplicationSet: boolean;
}

/** Returns the value of `traffic.routing` for these sets, or undefined if it has none for their policy. Pure. */
export function inferRoutingSetting(sets: readonly RoutedSet[]): Routing | undefined {
  const [first] = sets;
  if (first?.routing === undefined) return first?.isCname === true ? 'cname' : 'simple';
  const hasSeveralAppSets = sets.filter(({ isApplicationSet }) => isApplicationSet).length > 1;
  const [policy] = first.routing.split(' ');
  if (policy === 'failover') return hasSeveralAppSets ? 'failover' : 'failover-page';
  if (policy === 'weight') return hasSeveralAppSets ? 'weighted' : 'weighted-page';
  return policy === 'latency' || policy === 'geolocation' ? policy : undefined;
}
