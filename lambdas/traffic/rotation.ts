import { UpdateHealthCheckCommand } from '@aws-sdk/client-route-53';
import type { PendingChange } from '../../core/aws/changes.ts';
import { areDialsEqual, type Dials } from '../../core/aws/dials.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { getStandbyCheckId, servesBoth } from '../../core/base/config/serves.ts';
import { type DialTraffic, hasDials } from '../../core/base/config/traffic-zone.ts';
import type { Observed } from '../../core/base/observed.ts';
import { findDialObstacle } from '../../core/traffic/endpoint-health.ts';
import { readHealthCheck } from '../aws/health-check.ts';
import { createAppRoute53Client, ROUTE_53_TIMEOUT_MS } from '../aws/records.ts';
import { getBestEffortOptions } from '../base/client-options.ts';
import { createBestEffortRetry } from '../base/clients.ts';
import { toObserved, tryCall } from '../base/errors.ts';
import { createDialChange } from './dial-change.ts';
import { getTrafficDriver } from './drivers.ts';

/** The switch that takes the standby out of rotation when both regions serve. */
interface RotationState {
  readonly isOut: boolean;
  /** Returns why the change would fail to route users to the region that should gain them, or undefined. */
  findObstacle(isOut: boolean): string | undefined;
  /** Returns the remaining change, if any. `hasBegun` means that the step made a call and has not yet seen its result. */
  findChange(goal: { readonly isOut: boolean; readonly dials?: Dials }, hasBegun: boolean): PendingChange | undefined;
}

/** Returns whether the standby is out of rotation. Undefined without `serves: both`. Never rejects. */
export const observeStandbyPin = async (
  app: ApplicationConfig,
  timeout_ms: number,
): Promise<Observed<boolean> | undefined> =>
  servesBoth(app) ? toObserved(await tryCall(readRotation(app, timeout_ms).then(({ isOut }) => isOut))) : undefined;

export const readRotation = (app: ApplicationConfig, timeout_ms: number): Promise<RotationState> =>
  hasDials(app.traffic) ? readDials(app.traffic, app, timeout_ms) : readPin(app, timeout_ms);

/**
 * Reads whether the standby's health check is pinned. A disabled check counts as healthy, and `Inverted` turns that
 * into always unhealthy (Route 53 API reference, UpdateHealthCheck).
 */
async function readPin(app: ApplicationConfig, timeout_ms: number): Promise<RotationState> {
  const healthCheckId = getStandbyCheckId(app) ?? '';
  const client = createAppRoute53Client(app, createBestEffortRetry(timeout_ms));
  const { Disabled, Inverted } = await readHealthCheck(client, healthCheckId);
  const isPinned = Disabled === true && Inverted === true;
  return {
    isOut: isPinned,
    findObstacle: () => undefined,
    findChange: ({ isOut }) => (isOut === isPinned ? undefined : createPinChange(app, healthCheckId, isOut)),
  };
}

function createPinChange(app: ApplicationConfig, healthCheckId: string, isOut: boolean): PendingChange {
  const [before, after] = isOut ? ['watching', 'pinned'] : ['pinned', 'watching'];
  return {
    act: { kind: 'set-rotation', healthCheck: healthCheckId, region: app.standby, isOut },
    change: { resource: { kind: 'health-check', name: healthCheckId }, region: 'global', before, after },
    apply: async () => {
      await createAppRoute53Client(app, createBestEffortRetry(ROUTE_53_TIMEOUT_MS)).send(
        new UpdateHealthCheckCommand({ HealthCheckId: healthCheckId, Disabled: isOut, Inverted: isOut }),
      );
    },
  };
}

async function readDials(traffic: DialTraffic, app: ApplicationConfig, timeout_ms: number): Promise<RotationState> {
  const observation = await getTrafficDriver(traffic, app).observe(getBestEffortOptions(app, timeout_ms));
  const { dials: found, problems = [], unhealthy = [] } = observation;
  if (found === undefined) throw new Error(problems.join('; '));
  const isClosed = found[app.standby] === 0;
  const avoidedRegions = unhealthy.map(({ region }) => region);
  return {
    isOut: isClosed,
    findObstacle: (isOut) => findDialObstacle(app, isOut, { dials: found, avoidedRegions }),
    findChange: ({ isOut, dials = found }, hasBegun) => {
      // Accept a traffic split that people set by hand. Once Muster has begun its own two calls, both dials must match.
      const isDone = hasBegun ? areDialsEqual(dials, found) : isOut === isClosed && found[app.home] !== 0;
      return isDone ? undefined : createDialChange(app, found, dials, isOut ? app.home : app.standby);
    },
  };
}
