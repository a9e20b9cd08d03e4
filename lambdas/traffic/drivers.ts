import { dispatchByKind, type HandlersByKind } from '../../core/base/by-kind.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import type { DriverTraffic } from '../../core/base/config/traffic-zone.ts';
import { TRAFFIC_SWITCH_NAME } from '../../core/drivers/switch-state.ts';
import { getCloudflareFunctions } from '../../core/traffic/cloudflare/rules.ts';
import { createAcceleratorSwitch } from '../drivers/accelerator.ts';
import { createFunctionSwitch, type SwitchDriver } from '../drivers/switch-driver.ts';

const DRIVERS: HandlersByKind<DriverTraffic, 'strategy', SwitchDriver, [app: ApplicationConfig]> = {
  accelerator: ({ endpointGroups }, app) => createAcceleratorSwitch(endpointGroups, app),
  cloudflare: ({ record }, { home, standby }) => {
    // A failback exchanges the sides, and the driver stays in Muster's region.
    const regions = process.env['AWS_REGION'] === home ? ([standby, home] as const) : ([home, standby] as const);
    return createFunctionSwitch(getCloudflareFunctions(record, regions), TRAFFIC_SWITCH_NAME);
  },
  function: (traffic) => createFunctionSwitch(traffic.function, TRAFFIC_SWITCH_NAME),
};

export const getTrafficDriver = (traffic: DriverTraffic, app: ApplicationConfig): SwitchDriver =>
  dispatchByKind(DRIVERS, 'strategy', traffic, app);
