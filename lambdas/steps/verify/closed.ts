import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { formatClosedName, hasFront } from '../../../core/plan/health/closed.ts';
import { getStepData } from '../../../core/runner/step-data.ts';
import { switchTraffic } from '../../../core/steps/switch-traffic/definition.ts';
import { resolveFirstAddress } from '../../aws/web.ts';
import { HealthObserver } from '../../plan/health-observer.ts';
import type { StepContext } from '../../runner/step.ts';
import { observeUserRouting } from '../users.ts';

const TIMEOUT_MS = 3_000;

/** Resolves the host of `verify.healthUrl`, such as a CDN. Undefined if it is `traffic.record` or does not resolve. */
export async function resolveFront(app: ApplicationConfig, resolvers: readonly string[]): Promise<string | undefined> {
  const { hostname } = new URL(app.verify.healthUrl);
  if (!hasFront(app) || hostname === app.traffic.record) return undefined;
  return resolveFirstAddress(resolvers, hostname, TIMEOUT_MS).catch(() => undefined);
}

/**
 * Verifies a move when an allow list blocks Muster's requests: users must be routed to the target region, and that
 * region must not be known to be unhealthy.
 */
export async function findClosedRegionFault(
  context: StepContext,
): Promise<{ readonly fault: string | undefined; readonly isTargetFailing?: true }> {
  const { app, operation } = context;
  const [routing, health] = await Promise.all([
    observeUserRouting(context),
    new HealthObserver(app, { timeout_ms: TIMEOUT_MS, canReadServices: true }).observeRegion('standby'),
  ]);
  if (!routing.known) return { fault: routing.why };
  if (routing.value.answer !== 'standby' && getStepData(operation, switchTraffic)?.isShared !== true)
    return { fault: `not all users are sent to ${app.standby}` };
  return health.known && health.value.result !== 'ok'
    ? { fault: `the application fails in ${app.standby} (${health.value.detail})`, isTargetFailing: true }
    : { fault: undefined };
}

export const formatUncheckedRequests = (app: ApplicationConfig, wasWriteServed: boolean): string =>
  `the health endpoint${wasWriteServed ? '' : ' and a write'} (${formatClosedName(app)})`;
