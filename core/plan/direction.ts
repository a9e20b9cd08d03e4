import type { ApplicationConfig } from '../base/config/schema.ts';
import { swapSides } from '../base/side.ts';
import { getDatabaseRules } from '../data/kinds.ts';
import { isStandbyRebuild } from '../data/rebuild.ts';
import { reverseSwitch } from '../drivers/switches.ts';
import { getTrafficRules } from '../traffic/kinds.ts';
import type { Topology } from './placement/topology.ts';
import type { Plan } from './plan.ts';

/**
 * Returns an application oriented for a plan: the source region becomes `home`, and the target region `standby`.
 * muster.yaml says where an application belongs, and a plan's `from` and `to` say where it goes. For a failback, the
 * two sides are exchanged. So every step, fence and traffic rule is written once, for a move away from `home`. The
 * standby's listener and alarms and home's fence belong to their own side, and are not exchanged
 * (docs/internals/decisions/moves.md, "Failback"). Pure.
 */
export function orientAppForMove(
  app: ApplicationConfig,
  { from, to }: { readonly from: string; readonly to?: string },
): ApplicationConfig {
  // A drill works in the standby and moves nothing, so its sides are not exchanged.
  if (from !== app.standby || to === app.standby) return app;
  const { listener: _listener, fence: _fence, ...sharedSettings } = app;
  return {
    ...sharedSettings,
    home: app.standby,
    standby: app.home,
    services: app.services.map(swapSides),
    workers: app.workers.map(swapSides),
    ...(app.caches === undefined ? {} : { caches: app.caches.map(swapSides) }),
    ...(app.switches && { switches: app.switches.map(reverseSwitch) }),
    database: getDatabaseRules(app).reversedConfig,
    traffic: getTrafficRules(app.traffic).reverseSides(),
    // The configured alarms watch the standby, so they do not apply to a move home.
    verify: { ...app.verify, alarms: [] },
  };
}

/**
 * Returns the application with the side to rebuild as `home`, because the rebuild steps always work on `home`. The
 * team's infrastructure code covers only the real home, so it is never used to create the standby's database. Pure and
 * idempotent.
 */
export function orientAppForRebuild(app: ApplicationConfig, plan: Plan): ApplicationConfig {
  if (!isStandbyRebuild(plan) || app.home === plan.to) return app;
  const reversed = orientAppForMove(app, { from: app.standby });
  const { database } = reversed;
  return 'recreate' in database && database.recreate !== 'api'
    ? { ...reversed, database: { ...database, recreate: 'by-hand' } }
    : reversed;
}

/** Returns the database as the region that takes over sees it. The plan's target and lag were observed there. */
export const getDatabaseSeenFromTarget = (
  { database, homeDatabase }: Topology,
  app: Pick<ApplicationConfig, 'standby'>,
  { from }: { readonly from: string },
): Topology['database'] => (from === app.standby ? homeDatabase : database);
