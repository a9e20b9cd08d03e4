import type { Config } from '../../../core/base/config/schema.ts';
import {
  byAccelerator,
  byCloudflare,
  byTrafficFunction,
  withDatabaseName,
  withFunctionSwitch,
} from '../../rehearsal/scenarios/switch-configs.ts';
import { setProxied } from '../../world/cloudflare.ts';
import type { World } from '../../world/world.ts';

type Setup = Readonly<Record<string, unknown>>;

const TRAFFIC_DRIVERS = { accelerator: byAccelerator, cloudflare: byCloudflare, function: byTrafficFunction };

const repeatNone = (count: number): string[] => Array<string>(count).fill('none');

/**
 * Settings that add switch drivers. They are applied late, because earlier settings change keys that only Route 53
 * strategies have.
 */
export const SWITCH_SETTINGS = {
  /** Routes users with a switch driver instead of the default strategy `stop`. */
  trafficDriver: {
    values: [...repeatNone(4), ...Object.keys(TRAFFIC_DRIVERS)],
    fits: (value: unknown, { traffic, group, neighbour, anotherAccount }: Setup) =>
      (traffic ?? group ?? neighbour) === undefined && (value !== 'cloudflare' || anotherAccount === undefined),
    configure: (config: Config, value: unknown) => TRAFFIC_DRIVERS[value as keyof typeof TRAFFIC_DRIVERS](config),
  },
  /** Cloudflare's proxy hides the records' targets. */
  proxied: {
    values: [false, true],
    isUnpaired: true as const,
    fits: (_: unknown, { trafficDriver, foreignDns }: Setup) =>
      trafficDriver === 'cloudflare' && foreignDns === undefined,
    prepare: (world: World) => setProxied(world, true),
  },
  switches: {
    values: [...repeatNone(30), 'name', 'function'],
    fits: (value: unknown, { database, group }: Setup) =>
      group === undefined && (value === 'function' || database !== 'none'),
    configure: (config: Config, value: unknown) => (value === 'name' ? withDatabaseName : withFunctionSwitch)(config),
  },
};
