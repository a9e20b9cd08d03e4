import type { ApplicationConfig } from '../base/config/schema.ts';
import { canRestartService } from '../compute/kinds.ts';
import { doesSwitchoverNeedStop, getDatabaseRules, hasDatabase } from '../data/kinds.ts';
import { hasSwitches } from '../drivers/switches.ts';

/**
 * Returns whether the target's tasks may stay connected to a read-only database, because its address moves while they
 * run. Any switch may be that address. Behind a switch, a replica's move stops and starts the tasks anyway.
 */
const mayKeepOldConnections = (app: ApplicationConfig): boolean =>
  hasDatabase(app) && (getDatabaseRules(app).hasGlobalEndpoint || (hasSwitches(app) && !doesSwitchoverNeedStop(app)));

/** Returns the value of `restartTasks`, or its default. */
export const restartsTasks = (app: ApplicationConfig): boolean =>
  app.restartTasks ?? (mayKeepOldConnections(app) && app.services.some(canRestartService));

/** Returns what the pools of the services need that the default would restart, if Muster could. */
export function describeUnrestartedPools(app: ApplicationConfig): string | undefined {
  const names = app.services.filter((service) => !canRestartService(service)).map(({ name }) => name);
  if (app.restartTasks !== undefined || names.length === 0 || !mayKeepOldConnections(app)) return undefined;
  return `the connection pools of ${names.join(', ')}, which Muster cannot restart: they must reconnect when the database turns read-only, or need a restart in steps.ready`;
}
