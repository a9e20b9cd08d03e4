import type { Config } from '../../../core/base/config/schema.ts';
import {
  byAccelerator,
  byTrafficFunction,
  withDatabaseName,
  withFunctionSwitch,
} from '../../rehearsal/scenarios/switch-configs.ts';

type Setup = Readonly<Record<string, unknown>>;

const repeatNone = (count: number): string[] => Array<string>(count).fill('none');

/**
 * Settings that add switch drivers. They are applied late, because earlier settings change keys that only Route 53
 * strategies have.
 */
export const SWITCH_SETTINGS = {
  /** Routes users with a switch driver instead of the default strategy `stop`. */
  trafficDriver: {
    values: [...repeatNone(3), 'accelerator', 'function'],
    fits: (_: unknown, { traffic, group, neighbour }: Setup) => (traffic ?? group ?? neighbour) === undefined,
    configure: (config: Config, value: unknown) =>
      (value === 'accelerator' ? byAccelerator : byTrafficFunction)(config),
  },
  switches: {
    values: [...repeatNone(30), 'name', 'function'],
    fits: (value: unknown, { database, group }: Setup) =>
      group === undefined && (value === 'function' || database !== 'none'),
    configure: (config: Config, value: unknown) => (value === 'name' ? withDatabaseName : withFunctionSwitch)(config),
  },
};
