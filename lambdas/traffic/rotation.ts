import { type Route53Client, UpdateHealthCheckCommand } from '@aws-sdk/client-route-53';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { getStandbyCheckId } from '../../core/base/config/serves.ts';
import type { Observed } from '../../core/base/observed.ts';
import { readHealthCheck } from '../aws/health-check.ts';
import { createAppRoute53Client, ROUTE_53_TIMEOUT_MS } from '../aws/records.ts';
import { createBestEffortRetry } from '../base/clients.ts';
import { toObserved, tryCall } from '../base/errors.ts';

const createClient = (app: ApplicationConfig, timeout_ms: number): Route53Client =>
  createAppRoute53Client(app, createBestEffortRetry(timeout_ms));

/**
 * Returns whether the standby's health check is pinned, or undefined unless both regions serve. A disabled check counts as
 * healthy, and `Inverted` turns that into always unhealthy (Route 53 API reference, UpdateHealthCheck). Never rejects.
 */
export async function observeStandbyPin(
  app: ApplicationConfig,
  timeout_ms: number,
): Promise<Observed<boolean> | undefined> {
  const healthCheckId = getStandbyCheckId(app);
  return healthCheckId === undefined ? undefined : toObserved(await tryCall(readPin(app, healthCheckId, timeout_ms)));
}

export async function readPin(app: ApplicationConfig, healthCheckId: string, timeout_ms: number): Promise<boolean> {
  const { Disabled, Inverted } = await readHealthCheck(createClient(app, timeout_ms), healthCheckId);
  return Disabled === true && Inverted === true;
}

export async function setPin(app: ApplicationConfig, HealthCheckId: string, isPinned: boolean): Promise<void> {
  await createClient(app, ROUTE_53_TIMEOUT_MS).send(
    new UpdateHealthCheckCommand({ HealthCheckId, Disabled: isPinned, Inverted: isPinned }),
  );
}
