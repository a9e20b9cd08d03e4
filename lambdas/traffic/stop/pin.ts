import {
  GetHealthCheckCommand,
  GetHealthCheckStatusCommand,
  Route53Client,
  UpdateHealthCheckCommand,
} from '@aws-sdk/client-route-53';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { getBestEffortOptions } from '../../base/client-options.ts';
import { createClientConfig } from '../../base/clients.ts';

/** The application that owns the health check. */
type AppAccount = Pick<ApplicationConfig, 'account'>;

/** A short, best-effort timeout, because Route 53's control plane is in us-east-1, which may be the lost region. */
const ROUTE53_TIMEOUT_MS = 3_000;
const createRoute53Client = (app: AppAccount, timeout_ms: number): Route53Client =>
  new Route53Client(createClientConfig('us-east-1', getBestEffortOptions(app, timeout_ms)));

/**
 * Reads the health check's mode. A `pinned` check is disabled and inverted, so it is always unhealthy and keeps users
 * off the PRIMARY record even if the flag's endpoint is lost (Route 53 API reference, UpdateHealthCheck). A `held-home`
 * check is only disabled, so it is always healthy. `force-home.sh` leaves it in that mode.
 */
export async function readHealthCheckMode(
  app: AppAccount,
  healthCheckId: string,
  timeout_ms = ROUTE53_TIMEOUT_MS,
): Promise<'watching' | 'pinned' | 'held-home'> {
  const response = await createRoute53Client(app, timeout_ms).send(
    new GetHealthCheckCommand({ HealthCheckId: healthCheckId }),
  );
  const config = response.HealthCheck?.HealthCheckConfig;
  if (config?.Disabled !== true) return 'watching';
  return config.Inverted === true ? 'pinned' : 'held-home';
}

export const isHealthCheckPinned = async (
  app: AppAccount,
  healthCheckId: string,
  timeout_ms?: number,
): Promise<boolean> => (await readHealthCheckMode(app, healthCheckId, timeout_ms)) === 'pinned';

/**
 * Returns how many of Route 53's checkers find the flag that moves users to the standby. Each reports the endpoint's
 * answer, `Success: ...` or `Failure: ...`, without the inversion (API reference, GetHealthCheckStatus).
 */
export async function countCheckersSeeingFlag(
  app: AppAccount,
  healthCheckId: string,
  timeout_ms: number,
): Promise<{ readonly seesFlag: number; readonly checkers: number }> {
  const response = await createRoute53Client(app, timeout_ms).send(
    new GetHealthCheckStatusCommand({ HealthCheckId: healthCheckId }),
  );
  const reports = (response.HealthCheckObservations ?? []).map(({ StatusReport }) => StatusReport?.Status ?? '');
  return { seesFlag: reports.filter((status) => status.startsWith('Success')).length, checkers: reports.length };
}

/** Re-enables the health check. It is then unhealthy while the S3 flag exists, and healthy once the flag is deleted. */
export async function unpinHealthCheck(app: AppAccount, healthCheckId: string): Promise<void> {
  await createRoute53Client(app, ROUTE53_TIMEOUT_MS).send(
    new UpdateHealthCheckCommand({ HealthCheckId: healthCheckId, Disabled: false, Inverted: true }),
  );
}

export async function pinHealthCheck(
  app: AppAccount,
  healthCheckId: string,
  timeout_ms = ROUTE53_TIMEOUT_MS,
): Promise<void> {
  await createRoute53Client(app, timeout_ms).send(
    new UpdateHealthCheckCommand({ HealthCheckId: healthCheckId, Disabled: true, Inverted: true }),
  );
}
