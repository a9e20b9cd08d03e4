import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { requireZone } from '../../../core/base/config/traffic-zone.ts';
import { neighbourOf } from '../../rehearsal/scenarios/neighbours.ts';

/** Returns a second application that shares the shop's load balancers, but has its own service and DNS record. */
export function createNeighbour(shop: ApplicationConfig): ApplicationConfig {
  const { data: _, caches: __, fence: ___, ...blog } = neighbourOf(shop);
  const { record, hostedZoneId, ttl_s, home, standby, early } = requireZone(blog.traffic);
  const traffic = { record, hostedZoneId, ttl_s, home, standby, early, names: [], ipv6: false };
  return { ...blog, workers: [], traffic: { ...traffic, strategy: 'record' } };
}
