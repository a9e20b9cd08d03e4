import type { Config } from '../../../core/base/config/schema.ts';
import { changeShop } from '../../rehearsal/scenarios/aws.ts';
import { buildEntrances, withApiService, withEntrances } from '../../rehearsal/scenarios/entrances.ts';
import { API_GATEWAYS } from '../../rehearsal/scenarios/routing.ts';
import { withShortTtl } from '../../world/cname-pairs.ts';
import type { SeedChanges } from '../../world/seed-changes.ts';
import { withZoneRole } from '../../world/zone-role.ts';
import { repeat } from '../draw/lots.ts';

type Settings = Readonly<Record<string, unknown>>;

const COUNTS: Readonly<Record<string, number>> = { one: 1, two: 2, five: 5 };

/** The account has api.example.org as a plain name of home's load balancer, which no strategy moves. */
const OMITTED_NAME: SeedChanges = {
  entrances: { shop: (shop) => buildEntrances(shop, 1) },
  records: { 'api.example.org': 'cname' },
};

/** Muster finds an omitted name by its service's target group, in a run of readiness before the first act. */
const canFindOmitted = ({ driver, ec2, load, noServices }: Settings): boolean =>
  (driver ?? ec2 ?? noServices) === undefined && load !== 'unsampled';

const NEED_LOAD_BALANCER = ['listener', 'fence', 'closed', 'trafficDriver', 'foreignDns', 'neighbour', 'unprotected'];

/** Settings for further entrances and for DNS. They are applied after the traffic strategy's settings. */
export const ENTRANCE_SETTINGS = {
  entrances: {
    values: [...repeat(24, () => 'none'), 'one', 'one', 'one', 'two', 'two', 'two', 'five', 'omitted'],
    isUnpaired: true,
    isDrawnLast: true,
    // The further entrances have no CDN before them, which closed load balancers need.
    fits: (value: unknown, setup: Settings): boolean =>
      ['foreignDns', 'servesBoth', 'closed', 'lambda'].every((key) => !(key in setup)) &&
      (!('trafficDriver' in setup) || (setup['trafficDriver'] === 'cloudflare' && value !== 'omitted')) &&
      setup['traffic'] !== 'multivalue' &&
      (value !== 'omitted' || canFindOmitted(setup)),
    configure: (config: Config, value: unknown): Config =>
      value === 'omitted' ? changeShop(config, withApiService) : withEntrances(COUNTS[`${value}`] ?? 0)(config),
    seed: (value: unknown): SeedChanges => (value === 'omitted' ? OMITTED_NAME : {}),
  },
  /** A central DNS account has the main entrance's zone. */
  zoneRole: {
    values: [...repeat(4, () => false), true],
    isUnpaired: true,
    isDrawnLast: true,
    fits: (_: unknown, { trafficDriver, foreignDns, neighbour }: Settings): boolean =>
      (trafficDriver ?? foreignDns ?? neighbour) === undefined,
    configure: withZoneRole,
  },
  /** The failover pairs consist of CNAME records with a short TTL. */
  cnamePairs: {
    values: [...repeat(5, () => false), true],
    isUnpaired: true,
    isDrawnLast: true,
    fits: (_: unknown, { traffic = 'stop', trafficDriver, foreignDns, neighbour }: Settings): boolean =>
      ['stop', 'stop-and-check', 'arc'].includes(`${traffic}`) &&
      (trafficDriver ?? foreignDns ?? neighbour) === undefined,
    configure: withShortTtl,
    seed: (): SeedChanges => ({ cnamePairs: true }),
  },
  /** Two lookups can disagree after a record changes. With `rotating`, the load balancers also change their addresses. */
  lookups: {
    values: [...repeat(13, () => 'agreeing'), 'lagging', 'lagging', 'rotating'],
    isUnpaired: true,
    isDrawnLast: true,
    // A multivalue record set lists fixed addresses, and a front has addresses of its own.
    fits: (value: unknown, { closed, foreignDns, traffic, trafficDriver }: Settings): boolean =>
      value !== 'rotating' || (traffic !== 'multivalue' && (closed ?? foreignDns ?? trafficDriver) === undefined),
    seed: (value: unknown): SeedChanges => ({
      laggingCaches: true,
      ...(value === 'rotating' && { frontDoor: { kind: 'rotating', every_s: 900 } }),
    }),
  },
  /** The main entrance is API Gateway, whose addresses differ at each lookup. The value says what shows its region. */
  gatewayTargets: {
    values: [...repeat(16, () => 'no'), 'reverse-name', 'reverse-name', 'header', 'both'],
    isUnpaired: true,
    isDrawnLast: true,
    fits: (_: unknown, setup: Settings): boolean =>
      [...NEED_LOAD_BALANCER, 'lambda'].every((key) => !(key in setup)) &&
      setup['traffic'] !== 'multivalue' &&
      setup['entrances'] !== 'omitted',
    configure: (config: Config, value: unknown): Config =>
      changeShop(config, (shop) => ({
        ...shop,
        traffic: { ...shop.traffic, ...API_GATEWAYS },
        verify: { ...shop.verify, ...(value !== 'reverse-name' && { regionHeader: 'x-region' }) },
      })),
    seed: (value: unknown): SeedChanges => ({ noReverseNames: value === 'header' }),
  },
} as const;
