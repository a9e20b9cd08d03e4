import type { Config } from '../../core/base/config/schema.ts';
import { withMode } from '../../sandbox/world/modes.ts';

/** Returns the file with `mode: observe` in each application. */
export const withObserveMode = (config: Config): Config => ({
  ...config,
  applications: Object.fromEntries(
    Object.entries(config.applications).map(([name, app]) => [name, withMode(app, 'observe')]),
  ),
});

/** Returns the file as `muster init --mode observe` writes it for a trial. */
export const withObserveOnly = (config: Config): Config => ({
  ...withObserveMode(config),
  deployment: { ...config.deployment, observeOnly: true },
});
