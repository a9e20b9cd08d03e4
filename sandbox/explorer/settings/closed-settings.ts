import type { Config } from '../../../core/base/config/schema.ts';
import { hasZone } from '../../../core/base/config/traffic-zone.ts';
import { CLOSURES } from '../../application/admission.ts';
import { changeShop } from '../../rehearsal/scenarios/aws.ts';
import { setProxied } from '../../world/cloudflare.ts';
import type { SeedChanges } from '../../world/seed-changes.ts';
import type { World } from '../../world/world.ts';
import { repeat } from '../draw/lots.ts';

const moveToCdn = (url: string): string => url.replace('://', '://cdn.');

/** Puts a CDN in front of the shop's DNS record. Does nothing with a switch driver, which already has a proxy in front. */
export const withFront = (config: Config): Config =>
  changeShop(config, (shop) => {
    if (!hasZone(shop.traffic)) return shop;
    const { healthUrl, writeUrl } = shop.verify;
    const urls = { healthUrl: moveToCdn(healthUrl), ...(writeUrl && { writeUrl: moveToCdn(writeUrl) }) };
    return { ...shop, verify: { ...shop.verify, ...urls, regionHeader: 'x-region' } };
  });

export const withSecretHeaders = (config: Config): Config =>
  changeShop(config, (shop) => ({ ...shop, verify: { ...shop.verify, headers: { secret: 'shop/muster-headers' } } }));

/**
 * Settings for load balancers that accept only their CDN or accelerator. They are applied after the traffic strategy's
 * settings.
 */
export const CLOSED_SETTINGS = {
  closed: {
    values: [...repeat(20, () => 'no'), ...CLOSURES],
    isUnpaired: true,
    // The other applications have no front.
    fits: (_: unknown, { group, neighbour }: Readonly<Record<string, unknown>>): boolean =>
      (group ?? neighbour) === undefined,
    configure: withFront,
    seed: (value: unknown): SeedChanges => ({ closed: CLOSURES.find((closure) => closure === value) }),
    // At Cloudflare, the proxy is that front.
    prepare: (world: World): void => setProxied(world, true),
  },
  /**
   * Sets `verify.headers`, which gets Muster past a load balancer's 403. The test write needs the headers with both
   * `403` and `drop`.
   */
  secretHeaders: {
    values: [false, true],
    isUnpaired: true,
    fits: (_: unknown, setup: Readonly<Record<string, unknown>>): boolean => 'closed' in setup,
    configure: withSecretHeaders,
  },
} as const;
