import type { HealthCheckConfig, ResourceRecordSet } from '@aws-sdk/client-route-53';
import type { ZoneTraffic } from '../../core/base/config/traffic-zone.ts';

/**
 * Route 53 record layouts that a team may have instead of the strategy's default.
 * - `failover`: PRIMARY and SECONDARY aliases, each with a plain health check on its region.
 * - `weighted`: all weight on home.
 * - `latency`, `geolocation`: both regions at once.
 * - `multivalue`: home's address in one of several sets.
 * - `cname`: a CNAME instead of an alias.
 * - `failover-page`, `weighted-page`: home with a plain health check, and a static maintenance page as the fallback.
 * - A function: any other layout.
 */
export type RecordShape =
  | 'failover'
  | 'weighted'
  | 'latency'
  | 'geolocation'
  | 'multivalue'
  | 'cname'
  | 'failover-page'
  | 'weighted-page'
  | ((traffic: ZoneTraffic) => Shaped);

export interface Shaped {
  readonly records: readonly ResourceRecordSet[];
  /** The records' health checks, keyed by id. */
  readonly healthChecks?: Readonly<Record<string, HealthCheckConfig>>;
}
