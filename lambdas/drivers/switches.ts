import { dispatchByKind, type HandlersByKind } from '../../core/base/by-kind.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import type { SwitchConfig } from '../../core/base/config/switches.ts';
import type { Result } from '../../core/base/result.ts';
import type { SwitchObserved } from '../../core/drivers/switch-state.ts';
import type { ClientOptions } from '../base/clients.ts';
import { type AwsCallFailure, tryCall } from '../base/errors.ts';
import { createNameSwitch } from './route53-name.ts';
import { createFunctionSwitch, type SwitchDriver } from './switch-driver.ts';

const DRIVERS: HandlersByKind<SwitchConfig, 'kind', SwitchDriver, [app: ApplicationConfig]> = {
  'route53-name': createNameSwitch,
  function: (config) => createFunctionSwitch(config.function, config.name),
};

export const getSwitchDriver = (config: SwitchConfig, app: ApplicationConfig): SwitchDriver =>
  dispatchByKind(DRIVERS, 'kind', config, app);

export interface SwitchReading {
  readonly config: SwitchConfig;
  readonly result: Result<SwitchObserved, AwsCallFailure>;
}

/** Observes all of an application's `switches` at once. Never rejects. */
export const observeSwitches = (
  app: ApplicationConfig,
  clientOptions: ClientOptions,
): Promise<readonly SwitchReading[]> =>
  Promise.all(
    (app.switches ?? []).map(async (config) => ({
      config,
      result: await tryCall(getSwitchDriver(config, app).observe(clientOptions)),
    })),
  );
