import type { ApplicationConfig, Config } from '../../../core/base/config/schema.ts';
import type { Mode } from '../../../core/base/mode.ts';
import { changeShop } from '../../rehearsal/scenarios/aws.ts';
import { withMode, withoutDeletion } from '../../world/modes.ts';
import type { World } from '../../world/world.ts';
import { repeat } from '../draw/lots.ts';

type Settings = Readonly<Record<string, unknown>>;

function withManualTraffic(
  { drill, traffic, verify, ...shop }: ApplicationConfig,
  hasHeader: boolean,
): ApplicationConfig {
  const { record, names, home, standby } = traffic;
  return {
    ...shop,
    ...(drill && { drill: { ...drill, record: undefined } }),
    traffic: { strategy: 'manual', record, names, home: { target: home.target }, standby: { target: standby.target } },
    verify: { ...verify, regionHeader: hasHeader ? 'x-region' : undefined },
  };
}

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
  /** Replaces the drawn strategy with `manual`. `hidden` is a proxy without a region header. */
  foreignDns: {
    values: ['none', 'plain', 'proxy', 'hidden'],
    isUnpaired: true,
    fits: (_: unknown, { bothDials, closed, group, mode, neighbour, servesBoth }: Settings): boolean =>
      mode !== undefined && (bothDials ?? closed ?? group ?? neighbour ?? servesBoth) === undefined,
    configure: (config: Config, value: unknown): Config =>
      changeShop(config, (shop) => withManualTraffic(shop, value === 'proxy')),
    prepare: (world: World, value: unknown): void => {
      for (const { config } of world.applications)
        world.switchStandIns.foreignNames.set(config.traffic.record, {
          region: config.home,
          isProxied: value !== 'plain',
        });
    },
  },
  mayDelete: {
    values: [...repeat(5, () => true), false],
    isUnpaired: true,
    // With these, a promote always leaves a stale database.
    fits: (_: unknown, { replica, versionsDiffer }: Settings): boolean => (replica ?? versionsDiffer) !== undefined,
    configure: (config: Config): Config => changeShop(config, withoutDeletion),
  },
} as const;
