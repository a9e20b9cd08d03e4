import { isInternalBalancerName } from '../../../core/aws/alias.ts';
import {
  type EntranceApp,
  findFurtherEntranceOfUrl,
  isBehindMaintenancePage,
} from '../../../core/base/config/entrances.ts';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { type Observed, unknown } from '../../../core/base/observed.ts';
import { listBalancedServicesIdleAtZero } from '../../../core/plan/capacity/idle-services.ts';
import { isClosedAtHome } from '../../plan/entrances-at-home.ts';
import type { StepContext } from '../../runner/step.ts';
import { observeClosedStandby, resolveStandbyAddress } from '../probe-standby.ts';

const HOME_TIMEOUT_MS = 3_000;

/** An entrance's load balancer in the standby. */
export interface SmokeTarget {
  /** The application with this entrance's settings. */
  readonly app: ApplicationConfig;
  readonly address: Promise<Observed<string>>;
  /** True if the entrance's service may be one that has no task during the drill. */
  readonly mayBeIdle: boolean;
  readonly isClosed: () => Promise<boolean>;
}

/** Returns a function that gives a URL's target. The tests of one entrance share its observations. */
export function createTargetLookup(context: StepContext): (url: string) => SmokeTarget {
  const targets = new Map<string | undefined, SmokeTarget>();
  return (url) => {
    const entrance = findFurtherEntranceOfUrl(context.app, url);
    const key = entrance?.traffic.record;
    const target = targets.get(key) ?? (entrance ? createFurtherTarget(context, entrance) : createMainTarget(context));
    targets.set(key, target);
    return target;
  };
}

function createMainTarget({ app, operation }: StepContext): SmokeTarget {
  let pendingClosed: Promise<boolean> | undefined;
  return {
    app,
    address: resolveStandbyAddress({ app, operation }),
    mayBeIdle: false,
    isClosed: () => (pendingClosed ??= observeClosedStandby(app).then((health) => health !== undefined)),
  };
}

function createFurtherTarget({ app: wholeApp, operation }: StepContext, entrance: EntranceApp): SmokeTarget {
  const app = withoutDrillNames(entrance);
  const obstacle = findRequestObstacle(wholeApp, entrance);
  let pendingClosed: Promise<boolean> | undefined;
  return {
    app,
    address: obstacle
      ? Promise.resolve(unknown(`${obstacle}: use \`kind: lambda\``))
      : resolveStandbyAddress({ app, operation }),
    mayBeIdle: listBalancedServicesIdleAtZero(app).length > 0 && app.drill?.scaleOut_percent === undefined,
    isClosed: () => (pendingClosed ??= isClosedAtHome(entrance, HOME_TIMEOUT_MS)),
  };
}

function findRequestObstacle(app: ApplicationConfig, entrance: EntranceApp): string | undefined {
  const { record, standby } = entrance.traffic;
  if (isInternalBalancerName(standby.target)) return `Muster cannot reach the internal load balancer of ${record}`;
  return isBehindMaintenancePage(app, entrance) ? `${record} shows the maintenance page in ${app.standby}` : undefined;
}

/** `drill.record` and `drill.host` belong to the main entrance. */
function withoutDrillNames(app: ApplicationConfig): ApplicationConfig {
  if (app.drill === undefined) return app;
  const { record: _record, host: _host, ...drill } = app.drill;
  return { ...app, drill };
}
