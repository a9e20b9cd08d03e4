import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { requireZone } from '../../core/base/config/traffic-zone.ts';
import { neighbourOf } from '../rehearsal/scenarios/neighbours.ts';

/** It shares the shop's load balancers, and has a service and a way to route users of its own. */
export function createNeighbour(shop: ApplicationConfig): ApplicationConfig {
  const { data: _, caches: __, fence: ___, ...blog } = neighbourOf(shop);
  const { record, hostedZoneId, ttl_s, home, standby, early } = requireZone(blog.traffic);
  const traffic = { record, hostedZoneId, ttl_s, home, standby, early, names: [], ipv6: false };
  return { ...blog, workers: [], traffic: { ...traffic, strategy: 'record' } };
}
