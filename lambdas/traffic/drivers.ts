import { dispatchByKind, type HandlersByKind } from '../../core/base/by-kind.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import type { DriverTraffic } from '../../core/base/config/traffic-zone.ts';
import { TRAFFIC_SWITCH_NAME } from '../../core/drivers/switch-state.ts';
import { createAcceleratorSwitch } from '../drivers/accelerator.ts';
import { createFunctionSwitch, type SwitchDriver } from '../drivers/switch-driver.ts';
import { createCloudflareSwitch } from './cloudflare/switch.ts';

const DRIVERS: HandlersByKind<DriverTraffic, 'strategy', SwitchDriver, [app: ApplicationConfig]> = {
  accelerator: ({ endpointGroups }, app) => createAcceleratorSwitch(endpointGroups, app),
  cloudflare: ({ record }, app) => createCloudflareSwitch(record, app),
  function: (traffic) => createFunctionSwitch(traffic.function, TRAFFIC_SWITCH_NAME),
};

export const getTrafficDriver = (traffic: DriverTraffic, app: ApplicationConfig): SwitchDriver =>
  dispatchByKind(DRIVERS, 'strategy', traffic, app);
