import type { Config } from '../../core/base/config/schema.ts';
import type { Mode } from '../../core/base/mode.ts';
import { changeShop } from '../rehearsal/scenarios/aws.ts';
import { withMode, withoutDeletion } from '../world/modes.ts';
import { repeat } from './lots.ts';

type Settings = Readonly<Record<string, unknown>>;

/**
 * Settings that withhold permissions from Muster. They apply only to the shop, so a run with a group or a neighbour has
 * mixed modes.
 */
export const MODE_SETTINGS = {
  mode: {
    values: [...repeat(22, () => 'move'), 'observe', 'drill'],
    isUnpaired: true,
    fits: (_: unknown, { armed }: Settings): boolean => armed === undefined,
    configure: (config: Config, mode: Mode): Config => changeShop(config, (shop) => withMode(shop, mode)),
  },
  mayDelete: {
    values: [...repeat(5, () => true), false],
    isUnpaired: true,
    // With these, a promote always leaves a stale database.
    fits: (_: unknown, { replica, versionsDiffer }: Settings): boolean => (replica ?? versionsDiffer) !== undefined,
    configure: (config: Config): Config => changeShop(config, withoutDeletion),
  },
} as const;
