import { hasSharedAddresses } from '../../core/aws/alias.ts';

/**
 * The IP addresses that users connect to. By default each region's load balancer has one fixed address. A scenario can
 * choose a more realistic setup, such as changing addresses, or a CDN whose addresses belong to neither region.
 * A target that is API Gateway always has `shared` addresses, unless a CDN hides them.
 */
export type FrontDoor =
  | { readonly kind: 'fixed' }
  /** The load balancer's name resolves to two of eight addresses. The pair changes every `every_s` seconds. */
  | { readonly kind: 'rotating'; readonly every_s: number }
  /** Both regions' names resolve to the CDN's addresses. The CDN's edges find the origin's region through DNS. */
  | { readonly kind: 'cdn' }
  /** API Gateway: each region has hundreds of addresses for all its APIs, and no name answers the same ones for long. */
  | { readonly kind: 'shared' };

/** The load balancer of one region. */
export interface BalancerAddresses {
  readonly region: string;
  readonly loadBalancer: string;
  readonly address: string;
  readonly address6?: string;
}

interface Addresses {
  /** Returns the addresses of the region's load balancer at an instant. */
  at(region: string, at_ms: number): readonly string[];
  /** Every address that it answers at some instant. */
  all(region: string): readonly string[];
  /** The region that has the address; `edge`: the CDN. */
  ownerOf(address: string): string | undefined;
  isGateway(region: string): boolean;
}

/** The place of the CDN's edges. They are in no region, so they survive the loss of one. */
export const EDGE = 'edge';
/** How many addresses a load balancer or the CDN changes between, and how many a name answers. */
const POOL = 8;
const SHOWN = 2;
/** API Gateway's in a region (RFC 2544: for tests). */
const SHARED = 250;
/** The CDN's names answer other edges each minute. */
const EDGE_PERIOD_S = 60;
/** RFC 5737: examples. */
const EDGE_NETWORK = '192.0.2';

export function createAddresses(door: FrontDoor, regions: readonly BalancerAddresses[]): Addresses {
  const pools = new Map(
    regions.map((one, index) => {
      const ownDoor: FrontDoor =
        door.kind !== 'cdn' && hasSharedAddresses(one.loadBalancer) ? { kind: 'shared' } : door;
      const offset = door.kind === 'cdn' ? index : 0;
      return [one.region, { ownDoor, offset, ipv4: poolOf(ownDoor, one), ipv6: listIpv6Pool(ownDoor, one) }];
    }),
  );
  const owners = new Map(
    [...pools].flatMap(([region, { ipv4, ipv6 }]) => [
      ...ipv4.map((address) => [address, door.kind === 'cdn' ? EDGE : region] as const),
      ...ipv6.map((address) => [address, region] as const),
    ]),
  );
  return {
    at: (region, at_ms) => {
      const pool = pools.get(region);
      if (pool === undefined) return [];
      const step = steps(pool.ownDoor, at_ms) + pool.offset;
      return [...shown(pool.ipv4, step), ...shown(pool.ipv6, step)];
    },
    all: (region) => {
      const { ipv4 = [], ipv6 = [] } = pools.get(region) ?? {};
      return [...ipv4, ...ipv6];
    },
    ownerOf: (address) => owners.get(address),
    isGateway: (region) => pools.get(region)?.ownDoor.kind === 'shared',
  };
}

function listIpv6Pool(door: FrontDoor, { address6 }: BalancerAddresses): readonly string[] {
  if (address6 === undefined) return [];
  return door.kind === 'shared' ? Array.from({ length: SHARED }, (_, index) => `${address6}:${index + 1}`) : [address6];
}

/** One region's addresses without IPv6; the CDN's are the same for both regions. */
function poolOf(door: FrontDoor, { address }: BalancerAddresses): readonly string[] {
  if (door.kind === 'fixed') return [address];
  if (door.kind === 'shared') {
    return Array.from({ length: SHARED }, (_, index) => `198.18.${address.split('.')[2]}.${index + 1}`);
  }
  const host = Number(address.split('.').at(-1));
  const network = door.kind === 'cdn' ? EDGE_NETWORK : address.split('.').slice(0, -1).join('.');
  // Addresses of applications begin at .10; the pools of the first 23 lie apart.
  const first = 64 + POOL * (host % 23);
  return Array.from({ length: POOL }, (_, index) => `${network}.${first + index}`);
}

function steps(door: FrontDoor, at_ms: number): number {
  const every_s = door.kind === 'rotating' ? door.every_s : door.kind === 'shared' ? 1 : EDGE_PERIOD_S;
  return Math.floor(at_ms / (every_s * 1000));
}

/** Two neighbours of the pool: none of them is shown again in the next step. */
function shown(pool: readonly string[], step: number): readonly string[] {
  if (pool.length <= SHOWN) return pool;
  return Array.from({ length: SHOWN }, (_, index) => pool[(step * SHOWN + index) % pool.length] ?? '');
}
