import type { Config } from '../../core/base/config/schema.ts';
import type { Scenario } from '../../sandbox/rehearsal/scenario.ts';
import { listBothRegionsScenarios, withBothRegions } from '../../sandbox/rehearsal/scenarios/both-regions.ts';

/** Returns a scenario of `serves: both` for the example's shop. */
export function getShopScenario(example: Config, name: string, change = withBothRegions): Scenario {
  const scenario = listBothRegionsScenarios(change(example), 'shop').find((one) => one.name === name);
  if (scenario === undefined) throw new Error(`there is no scenario ${name}`);
  return { ...scenario, config: (config) => scenario.config?.(change(config)) ?? change(config) };
}
