import { hasDatabase } from '../../core/data/kinds.ts';
import { hasSwitches } from '../../core/drivers/switches.ts';
import type { ComputeGrantBuilder } from './compute.ts';
import { allowReadCapacity, allowReadStartFailures, allowSetCapacity, allowSuspendScaling } from './compute-kinds.ts';
import { mapApplications } from './grant.ts';

/**
 * The rights to restart services that find their database through a `switches` entry, and may still be connected to the
 * old writer.
 */
export const allowRestartBehindSwitches: ComputeGrantBuilder = (deployment, sides) => {
  const behindSwitches = mapApplications(deployment, (app) => (hasSwitches(app) && hasDatabase(app) ? app : undefined));
  return [allowReadCapacity, allowReadStartFailures, allowSetCapacity, allowSuspendScaling].flatMap((allow) =>
    allow(behindSwitches, sides),
  );
};
