import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import type { SwitchConfig } from '../../core/base/config/switches.ts';
import { getSwitchKind } from '../../core/drivers/switches.ts';
import type { Placement, SwitchPlacement, TimedObservation } from '../../core/plan/placement/placement.ts';
import { getBestEffortOptions } from '../base/client-options.ts';
import { getSwitchDriver } from '../drivers/switches.ts';
import type { WaitForRoute53 } from './route-53-pacer.ts';

/**
 * Returns the region that each `switches` entry points to, or undefined if there are none. `read` turns a failed call
 * into an unknown value.
 */
export async function observeSwitchPlacements(
  app: ApplicationConfig,
  timeout_ms: number,
  read: (call: () => Promise<SwitchPlacement>) => Promise<TimedObservation<SwitchPlacement>>,
  waitForRoute53?: WaitForRoute53,
): Promise<Placement['switches']> {
  const observe = async (config: SwitchConfig): Promise<SwitchPlacement> => {
    if (waitForRoute53 && getSwitchKind(config).needsRoute53) await waitForRoute53(app);
    const { leadsTo, problems = [] } = await getSwitchDriver(config, app).observe(
      getBestEffortOptions(app, timeout_ms),
    );
    return { leadsTo, ...(problems.length > 0 && { problems }) };
  };
  const entries = await Promise.all(
    (app.switches ?? []).map(async (config) => [config.name, await read(() => observe(config))] as const),
  );
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}
