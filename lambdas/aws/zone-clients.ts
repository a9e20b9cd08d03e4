import { type HealthCheckConfig, Route53Client } from '@aws-sdk/client-route-53';
import { ROUTE_53_REGION } from '../../core/aws/record-sets.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { findZoneRole, listHealthCheckRoles, toWriteRole } from '../../core/base/config/zone-roles.ts';
import { getClientOptions } from '../base/client-options.ts';
import { createClientConfig, type RetryPolicy } from '../base/clients.ts';
import { isNotFoundError } from '../base/errors.ts';
import { getZoneRoleOptions } from '../base/zone-credentials.ts';
import { readHealthCheck } from './health-check.ts';

function createClient(app: ApplicationConfig, zoneRole: string | undefined, retry: RetryPolicy): Route53Client {
  const options = zoneRole === undefined ? getClientOptions(app, retry) : getZoneRoleOptions(zoneRole, retry);
  return new Route53Client(createClientConfig(ROUTE_53_REGION, options));
}

/** Returns the client that reads one of the application's hosted zones, through its `zoneRole` if it has one. */
export const createZoneReadClient = (app: ApplicationConfig, zoneId: string, retry: RetryPolicy): Route53Client =>
  createClient(app, findZoneRole(app.traffic, zoneId), retry);

export function createZoneWriteClient(app: ApplicationConfig, zoneId: string, retry: RetryPolicy): Route53Client {
  const zoneRole = findZoneRole(app.traffic, zoneId);
  if (zoneRole === undefined) return createClient(app, undefined, retry);
  return new Route53Client(createClientConfig(ROUTE_53_REGION, getZoneRoleOptions(toWriteRole(zoneRole), retry, true)));
}

/**
 * Reads a record set's health check, in the application's account or in that of a zone. Throws NoSuchHealthCheck only
 * if every account says so.
 */
export async function readRecordHealthCheck(
  app: ApplicationConfig,
  id: string,
  retry: RetryPolicy,
): Promise<HealthCheckConfig> {
  let missingError: unknown;
  for (const zoneRole of [undefined, ...listHealthCheckRoles(app.traffic, id)]) {
    try {
      return await readHealthCheck(createClient(app, zoneRole, retry), id);
    } catch (error) {
      if (!isNotFoundError(error)) throw error;
      missingError = error;
    }
  }
  throw missingError;
}
