import { ROUTE_53_REGION } from '../aws/record-sets.ts';
import type { ApplicationConfig } from '../base/config/schema.ts';
import type { DatabasePlanOrNone } from '../data/database-plan.ts';
import { getMoveRules, hasDatabase, needsWritesStopped } from '../data/kinds.ts';
import { formatLostApiWarning } from '../drivers/route53-name.ts';
import { hasSwitches, listSwitchesOfKind } from '../drivers/switches.ts';
import { listPossibleUserRegions, type Placement } from './placement/placement.ts';

type HasDatabasePlan = { readonly database: DatabasePlanOrNone };

/** Returns how a `switches` entry could let the target region's tasks write to the old writer, or null if none could. */
export const findSwitchWriteRisk = (app: ApplicationConfig): string | null =>
  hasDatabase(app) && hasSwitches(app) ? 'a switch points to the old writer until it has moved' : null;

/**
 * Returns whether the target's tasks may hold connections to a database that stays writable after the move. Changing a
 * DNS name, listener or health check does not close such connections. Muster cannot tell which switch points at the
 * database, so it assumes that any switch may.
 */
export const canTargetWriteToOldDatabase = (app: Pick<ApplicationConfig, 'switches'>, plan: HasDatabasePlan): boolean =>
  hasSwitches(app) && getMoveRules(plan).oldDatabaseAfterMove === 'stale';

/** Returns whether users in the target of a move with `keep` would write to the other database, through a switch. */
export const mayWriteToGivenUpDatabase = (
  app: Pick<ApplicationConfig, 'switches'>,
  { database, to }: HasDatabasePlan & { readonly to: string },
  placement: Placement,
): boolean =>
  database.choice !== undefined &&
  listPossibleUserRegions(placement).includes(to) &&
  (app.switches ?? []).some(({ name }) => {
    const observed = placement.switches?.[name];
    return observed?.known !== true || observed.value.leadsTo.join() !== to;
  });

/** Returns whether a planned move must stop the application in the target region as well as in the source region. */
export const stopsBothRegions = (app: Pick<ApplicationConfig, 'switches'>, plan: HasDatabasePlan): boolean =>
  needsWritesStopped(plan) && canTargetWriteToOldDatabase(app, plan);

/** Returns the regions in which a planned move needs all writes stopped, in words. */
export const formatStoppedRegions = (
  app: Pick<ApplicationConfig, 'switches'>,
  plan: HasDatabasePlan & { readonly from: string; readonly to: string },
): string => (stopsBothRegions(app, plan) ? `${plan.from} and ${plan.to}` : plan.from);

function findRestartWarning(
  app: ApplicationConfig,
  plan: HasDatabasePlan & { readonly to: string },
): string | undefined {
  if (!canTargetWriteToOldDatabase(app, plan)) return undefined;
  const reason = 'Through a switch, it may keep connections to the old database.';
  if (app.services.length > 0)
    return stopsBothRegions(app, plan)
      ? `Muster stops ${plan.to} too, until the switches have moved. ${reason}`
      : undefined;
  return stopsBothRegions(app, plan)
    ? undefined
    : `Restart the application in ${plan.to} when the switches have moved. ${reason}`;
}

export function listSwitchWarnings(
  app: ApplicationConfig,
  plan: { readonly from: string; readonly to: string; readonly database: DatabasePlanOrNone },
): readonly string[] {
  const { from } = plan;
  const restartWarning = findRestartWarning(app, plan);
  const [name] = listSwitchesOfKind(app, 'route53-name');
  return [
    ...(restartWarning === undefined ? [] : [restartWarning]),
    ...(name !== undefined && from === ROUTE_53_REGION
      ? [`${formatLostApiWarning(name, from)}. One private zone for each region needs no switch.`]
      : []),
  ];
}
