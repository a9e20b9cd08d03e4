import type { ApplicationConfig } from '../../base/config/schema.ts';
import { servesBoth } from '../../base/config/serves.ts';
import { listServicesOfKind } from '../../compute/rules.ts';
import type { DatabasePlanOrNone } from '../../data/database-plan.ts';
import { hasDatabase, needsStopConfirmed } from '../../data/kinds.ts';
import { listSingleWriterTables } from '../../data/stores.ts';
import { formatStoppedRegions } from '../switches.ts';

/** Returns whether the application runs on something that only its team can stop. */
export const lacksServices = (app: Pick<ApplicationConfig, 'services'> | undefined): boolean =>
  app?.services.length === 0;

/** With Aurora, an application of functions needs no service. */
export const mayRunOnLambda = (app: ApplicationConfig): boolean =>
  listServicesOfKind(app, 'lambda').length > 0 || (lacksServices(app) && hasDatabase(app));

/**
 * Returns whether the application may keep running in the source region. Muster has no services to stop, and each
 * region writes to its own data in normal operation.
 */
export const staysRunningWhenLeft = (app: ApplicationConfig | undefined): boolean =>
  app !== undefined &&
  lacksServices(app) &&
  servesBoth(app) &&
  !hasDatabase(app) &&
  listSingleWriterTables(app).length === 0;

/** Returns whether a fence has no service, worker or listener to stop, and asks nothing of people. */
export const hasNothingToFence = (app: ApplicationConfig | undefined): boolean =>
  staysRunningWhenLeft(app) && app?.workers.length === 0 && app.fence === undefined;

export const STOPS_NO_SERVICE_TEXT = 'Muster cannot stop the application, because muster.yaml names no `services`.';

/** Returns warnings about what people must stop by hand, because muster.yaml names no services. */
export function listStopByPeopleWarnings(
  plan: { readonly from: string; readonly to: string; readonly forced: boolean; readonly database: DatabasePlanOrNone },
  app: ApplicationConfig,
): readonly string[] {
  if (!lacksServices(app)) return [];
  return [
    plan.forced &&
      !staysRunningWhenLeft(app) &&
      `Muster stops no service in ${plan.from}: stop what writes there yourself. muster.yaml names no services.`,
    plan.database.rebuild?.stale != null &&
      `Stop what uses the old database in ${plan.to} before you approve. Start it again when Muster has created the new one.`,
    needsStopConfirmed(plan) &&
      `Muster stops no service: it will ask you to stop all writes in ${formatStoppedRegions(app, plan)}. Writes after your confirmation would be lost.`,
  ].filter((warning) => warning !== false);
}
