import { known, unknown } from '../../core/base/observed.ts';
import {
  getRegionPlacement,
  type HealthAnswer,
  type Placement,
  type RegionPlacement,
} from '../../core/plan/placement/placement.ts';
import { timeAt } from './fixture.ts';

export const HOME = 'us-east-1';
export const STANDBY = 'us-west-2';

/** A region's health. With `lost`, nothing answers. With `api-silent` or `api-throttled`, only AWS's APIs fail. */
type RegionState = HealthAnswer['result'] | 'lost' | 'page' | 'database-down' | 'api-silent' | 'api-throttled';

/** How a placement differs from that of a healthy application at home. */
export interface PlacementScene {
  readonly seconds?: number;
  readonly home?: RegionState;
  readonly standby?: RegionState;
  /** The writer's region, or null while the writer moves. `none` means that there is no database. */
  readonly writer?: string | null | 'none' | 'unknown';
  readonly takesRemoteWrites?: boolean;
  readonly hasNoFollower?: true;
  readonly oldRegion?: string;
  readonly detach?: { readonly from: string; readonly isReachedByBoth: boolean };
  readonly isEndpointUnverified?: true;
  readonly dns?: readonly string[] | 'unknown';
  /** The answer that users get. By default it is that of the first region in `dns`. */
  readonly users?: HealthAnswer['result'];
}

const doorOf = (state: RegionState): HealthAnswer['result'] =>
  state === 'lost' ? 'silent' : state === 'failing' || state === 'fenced' || state === 'silent' ? state : 'ok';

/**
 * Builds what Muster observes of both regions' health, the writer and DNS. By default `shop` is at home and healthy.
 */
export function buildPlacement(scene: PlacementScene = {}): Placement {
  const { home = 'ok', standby = 'ok', writer = HOME, takesRemoteWrites = false, dns = [HOME] } = scene;
  const at = timeAt(scene.seconds ?? 0);
  const timed = <T>(value: T) => ({ ...known(value), at });
  const noResolver = { ...unknown('no resolver answered'), at };
  const answer = (result: HealthAnswer['result']) =>
    dns === 'unknown' ? noResolver : timed({ result, detail: result });
  const region = (state: RegionState): RegionPlacement => {
    const code = { lost: 'silent', 'api-silent': 'silent', 'api-throttled': 'throttled' }[state as string];
    const api = <T>(value: T) => (code === undefined ? timed(value) : { ...unknown(code, code), at });
    const isDown = state === 'database-down';
    return {
      frontDoor: answer(doorOf(state)),
      ...(state === 'page' && { showsPage: timed(true) }),
      ...(writer !== 'none' && { cluster: api({ status: isDown ? 'stopped' : 'available', isDown }) }),
      services: { web: api({ desired: 6, running: 6 }) },
      workers: {},
    };
  };
  return {
    at,
    ...(writer !== 'none' && {
      writer:
        writer === 'unknown'
          ? { ...unknown('RDS fails'), at }
          : timed({
              region: writer,
              takesRemoteWrites,
              ...(scene.hasNoFollower && { hasNoFollower: true as const }),
              ...(scene.detach && { detach: scene.detach }),
              ...(scene.oldRegion && { oldRegion: scene.oldRegion }),
              ...(scene.isEndpointUnverified && { isEndpointUnverified: true as const }),
            }),
    }),
    dns: dns === 'unknown' ? noResolver : timed(dns),
    users: answer(scene.users ?? doorOf(dns[0] === STANDBY ? standby : home)),
    regions: { [HOME]: region(home), [STANDBY]: region(standby) },
  };
}

/** Overrides fields of one region in a placement. */
export const withRegion = (placement: Placement, region: string, change: Partial<RegionPlacement>): Placement => ({
  ...placement,
  regions: { ...placement.regions, [region]: { ...getRegionPlacement(placement, region), ...change } },
});

/** Builds a placement in which so many of ten health checks pass in each region. */
export function buildCountedPlacement(homeCount: number, standbyCount: number, scene: PlacementScene = {}): Placement {
  const placement = buildPlacement(scene);
  const toDoor = (ok: number): Partial<RegionPlacement> => ({
    frontDoor: {
      ...known({ result: ok >= 5 ? 'ok' : 'failing', detail: `${ok} pass`, checks: { ok, of: 10 } }),
      at: placement.at,
    },
  });
  return withRegion(withRegion(placement, HOME, toDoor(homeCount)), STANDBY, toDoor(standbyCount));
}
