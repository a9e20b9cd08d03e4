import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import type { HealthAnswer, Placement, RegionPlacement } from '../../core/plan/placement/placement.ts';
import { getShop, HOME, STANDBY, timeAt } from './fixture.ts';

/** Makes the application's `orders` a worker service, and adds the EventBridge rule `nightly`. */
export function withWorkers(app: ApplicationConfig = getShop()): ApplicationConfig {
  const place = { name: 'nightly', bus: 'default' };
  return {
    ...app,
    services: app.services.map((one) => (one.name === 'orders' ? { ...one, worker: true } : one)),
    workers: [{ kind: 'eventbridge-rule', name: 'nightly', home: place, standby: place }],
  };
}

/**
 * What runs in a region. `orders` has the desired and the running count, and `door` is the health check's result. With
 * `lost`, nothing answers. With `apis-silent`, the application answers and AWS's APIs do not.
 */
type Runs =
  | { web?: number; orders?: readonly [number, number]; nightly?: boolean; door?: HealthAnswer['result'] }
  | 'lost'
  | 'apis-silent';

/** Where the writer and the users are, and which tasks and workers run in each region. */
export interface WorkloadScene {
  /** The writer's region, or null while the writer moves. `none` means that there is no database. */
  readonly writer: string | null | 'unknown' | 'none';
  readonly hasNoFollower?: true;
  readonly users: readonly string[] | 'unknown';
  readonly home?: Runs;
  readonly standby?: Runs;
}

export const WORKING = { web: 6, orders: [3, 3], nightly: true } as const;
/** The writer and the users are at home. */
export const AT_HOME: WorkloadScene = { writer: HOME, users: [HOME] };
/** The writer and the users are in the standby. */
export const AWAY: WorkloadScene = { writer: STANDBY, users: [STANDBY] };

/**
 * Builds a placement with counts of tasks and workers. By default each region is healthy, and runs one task of `web`
 * and no worker.
 */
export function buildWorkloadPlacement(
  { writer, hasNoFollower, users, home = {}, standby = {} }: WorkloadScene,
  seconds = 5_000,
): Placement {
  const at = timeAt(seconds);
  const seen = <T>(value: T) => ({ known: true, value, at }) as const;
  const silent = { known: false, why: 'no answer', code: 'silent', at } as const;
  const region = (runs: Runs): RegionPlacement => {
    if (typeof runs === 'string') {
      const frontDoor = seen<HealthAnswer>({ result: runs === 'lost' ? 'silent' : 'ok', detail: '' });
      return { frontDoor, cluster: silent, services: { web: silent, orders: silent }, workers: { nightly: silent } };
    }
    const { web = 1, orders: [desired, running] = [0, 0], nightly = false, door = 'ok' } = runs;
    return {
      frontDoor: seen({ result: door, detail: '' }),
      cluster: seen({ status: 'available', isDown: false }),
      services: { web: seen({ desired: web, running: web }), orders: seen({ desired, running }) },
      workers: { nightly: seen({ isEnabled: nightly }) },
    };
  };
  return {
    at,
    ...(writer === 'none'
      ? {}
      : {
          writer:
            writer === 'unknown'
              ? silent
              : seen({ region: writer, takesRemoteWrites: false, ...(hasNoFollower && { hasNoFollower }) }),
        }),
    dns: users === 'unknown' ? silent : seen(users),
    users: silent,
    regions: { [HOME]: region(home), [STANDBY]: region(standby) },
  };
}
