import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { known, unknown } from '../../../core/base/observed.ts';
import type { Side } from '../../../core/base/side.ts';
import { getDatabaseRules } from '../../../core/data/kinds.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { COUNTED_CHECKS } from '../../../core/plan/health/checks.ts';
import type { Placement, RegionPlacement } from '../../../core/plan/placement/placement.ts';
import { isTargetComplete } from '../../../core/steps/preflight/gate-assessment.ts';
import { getBestEffortOptions } from '../../base/client-options.ts';
import { toObservedOrThrottled, tryCall } from '../../base/errors.ts';
import { createFleetClients } from '../../plan/fleet.ts';
import { HealthObserver } from '../../plan/health-observer.ts';

const CALL_TIMEOUT_MS = 3_000;

/**
 * Observes both regions' health endpoints, and their tasks if `canReadTasks`. Assumes that the writer is still in
 * `from`, where `preflight` found it.
 */
export async function observeLoadBalancers(
  app: ApplicationConfig,
  operation: Operation,
  canReadTasks: boolean,
  now_ms: number,
): Promise<Placement> {
  const { from } = operation.plan;
  // After a Skip of `switch-listener`, users would meet the maintenance page, and not the application behind it.
  const isListenerFinal = isTargetComplete(operation);
  const at = new Date(now_ms).toISOString();
  const notAsked = { ...unknown('not queried'), at };
  const health = new HealthObserver(app, {
    timeout_ms: CALL_TIMEOUT_MS,
    checkCount: COUNTED_CHECKS,
    canReadServices: canReadTasks,
  });

  const observeRegion = async (side: Side): Promise<RegionPlacement> => {
    const client = createFleetClients().getCapacityClient(app[side], side, getBestEffortOptions(app, CALL_TIMEOUT_MS));
    const mayShowPage = side === 'standby' && app.listener !== undefined && app.standby !== from && !isListenerFinal;
    const [frontDoor, behindPage, services] = await Promise.all([
      health.observeRegion(side),
      mayShowPage ? health.observeBehindPage() : undefined,
      Promise.all(
        (canReadTasks ? app.services : []).map(
          async (service) =>
            [service.name, { ...toObservedOrThrottled(await tryCall(client.observeCount(service))), at }] as const,
        ),
      ),
    ]);
    return {
      frontDoor: { ...frontDoor, at },
      ...(mayShowPage && { showsPage: notAsked }),
      ...(behindPage && { behindPage: { ...behindPage, at } }),
      services: Object.fromEntries(services),
      workers: {},
    };
  };

  const [home, standby] = await Promise.all([observeRegion('home'), observeRegion('standby')]);
  const hasDatabase = getDatabaseRules(app).parts.length > 0;
  return {
    at,
    ...(hasDatabase && { writer: { ...known({ region: from, takesRemoteWrites: false }), at } }),
    dns: notAsked,
    users: notAsked,
    regions: { [app.home]: home, [app.standby]: standby },
  };
}
