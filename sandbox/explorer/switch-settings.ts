import type { Config } from '../../core/base/config/schema.ts';
import {
  byAccelerator,
  byTrafficFunction,
  withDatabaseName,
  withFunctionSwitch,
} from '../rehearsal/scenarios/switch-configs.ts';

type Setup = Readonly<Record<string, unknown>>;

const repeatNone = (count: number): string[] => Array<string>(count).fill('none');

/** The settings with switch drivers. They come last, because the others change keys of a strategy with a zone. */
export const SWITCH_SETTINGS = {
  /** It replaces the strategy `stop`. */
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
