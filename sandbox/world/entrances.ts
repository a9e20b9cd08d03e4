import { listFurtherEntrances, splitAppByEntrance } from '../../core/base/config/entrances.ts';
import type { ApplicationConfig, Config, ServiceConfig } from '../../core/base/config/schema.ts';
import { hasZone } from '../../core/base/config/traffic-zone.ts';
import { normalizeHostName } from '../../core/base/host-names.ts';
import { SIDES, type Side } from '../../core/base/side.ts';
import { isWorkerService } from '../../core/plan/capacity/capacity-calls.ts';
import type { SeedChanges } from './seed-changes.ts';

/** An entrance as the simulated account has it. */
export interface SeededEntrance {
  readonly applicationName: string;
  /** The application as if it had only this entrance, with the services and fenced listeners of its load balancers. */
  readonly config: ApplicationConfig;
  readonly isMain: boolean;
  /** False if muster.yaml omits the entrance. */
  readonly isInFile: boolean;
}

/** Returns whether two entrances share a load balancer on one side. Home and standby never share one. */
export const isBehindSame = (one: ApplicationConfig, other: ApplicationConfig, side: Side): boolean =>
  one.traffic[side].target.toLowerCase() === other.traffic[side].target.toLowerCase();

/** Returns the entrances of all applications. The main ones come first, so further ones never change their addresses. */
export function listSeededEntrances({ applications }: Config, changes: SeedChanges): readonly SeededEntrance[] {
  const all = Object.entries(applications).flatMap(([applicationName, app]) => {
    const change = changes.entrances?.[applicationName];
    const entrances = typeof change === 'function' ? change(app) : change;
    const inAccount = entrances && hasZone(app.traffic) ? { ...app, traffic: { ...app.traffic, entrances } } : app;
    return divideApplication(inAccount).map((config, index) => ({
      applicationName,
      config,
      isMain: index === 0,
      isInFile: index === 0 || listFurtherEntrances(app.traffic).some(({ record }) => record === config.traffic.record),
    }));
  });
  return [...all.filter(({ isMain }) => isMain), ...all.filter(({ isMain }) => !isMain)];
}

function divideApplication(app: ApplicationConfig): readonly ApplicationConfig[] {
  const entrances = splitAppByEntrance(app);
  if (entrances.length === 1) return entrances;
  const [main] = entrances;
  const withOwnBalancers = entrances.filter((one, index) =>
    entrances.slice(0, index).every((earlier) => SIDES.every((side) => !isBehindSame(one, earlier, side))),
  );
  const owners = assignServices(app, withOwnBalancers);
  const findListenerOwner = (arn: string): ApplicationConfig | undefined =>
    withOwnBalancers.find((one) => listBalancerNames(one).includes(arn.split('/')[2]?.toLowerCase() ?? '')) ?? main;
  return entrances.map((one) => ({
    ...one,
    ...(app.drill && { drill: divideDrill(app.drill, one, entrances) }),
    services: app.services.filter((service) => (owners.get(service) ?? main) === one),
    ...(app.fence && {
      fence: { ...app.fence, listeners: app.fence.listeners.filter((arn) => findListenerOwner(arn) === one) },
    }),
  }));
}

type Drill = NonNullable<ApplicationConfig['drill']>;

/** Gives an entrance the smoke tests of its hosts. Other tests, and the drill's names, belong to the main entrance. */
function divideDrill(drill: Drill, entrance: ApplicationConfig, all: readonly ApplicationConfig[]): Drill {
  const [main] = all;
  const smokeTests = drill.smokeTests.filter((test) => {
    const owner = test.kind === 'http' ? findHostOwner(all, new URL(test.url).hostname) : undefined;
    return (owner ?? main) === entrance;
  });
  return entrance === main ? { ...drill, smokeTests } : { smokeTests, tables: [], buckets: [] };
}

/** Returns the entrance that has the host itself, or else its nearest wildcard. */
function findHostOwner(entrances: readonly ApplicationConfig[], host: string): ApplicationConfig | undefined {
  const listHosts = ({ traffic, verify }: ApplicationConfig): readonly string[] =>
    [traffic.record, ...traffic.names, new URL(verify.healthUrl).hostname].map(normalizeHostName);
  const wildcards = host.split('.').map((_, index, labels) => ['*', ...labels.slice(index + 1)].join('.'));
  return [normalizeHostName(host), ...wildcards].flatMap((name) =>
    entrances.filter((one) => listHosts(one).includes(name)),
  )[0];
}

/** Returns the names that home's load balancer may have. AWS adds a number to the name to make its host name. */
function listBalancerNames({ traffic }: ApplicationConfig): readonly string[] {
  const [label = ''] = traffic.home.target
    .toLowerCase()
    .replace(/^(dualstack\.)?(internal-)?/, '')
    .split('.');
  return [label, label.replace(/-[^-]+$/, '')];
}

const listWords = (names: readonly string[]): readonly string[] => names.join('-').toLowerCase().split(/[-_]/);

/**
 * Puts one service behind each entrance, while there are enough. muster.yaml does not say which, so the pairs whose
 * names share most words come first, and then the file's order decides. The main entrance always gets one.
 */
function assignServices(
  app: ApplicationConfig,
  entrances: readonly ApplicationConfig[],
): ReadonlyMap<ServiceConfig, ApplicationConfig> {
  const [main] = entrances;
  const services = app.services.filter(
    (one) => !isWorkerService(one) && SIDES.every((side) => one[side].targetGroupArn !== undefined),
  );
  const rate = (entrance: ApplicationConfig, { name, home, standby }: ServiceConfig): number => {
    if (standby.targetGroupArn === entrance.listener?.activeTargetGroupArn) return Number.MAX_SAFE_INTEGER;
    const words = listWords([entrance.traffic.record.split('.')[0] ?? '', ...listBalancerNames(entrance)]);
    const serviceWords = new Set(listWords([name, home.targetGroupArn?.split('/')[1] ?? '']));
    return [...serviceWords].filter((word) => words.includes(word)).length;
  };
  const pairs = entrances
    .flatMap((entrance) => services.map((service) => ({ entrance, service, rating: rate(entrance, service) })))
    .sort((a, b) => b.rating - a.rating);
  const owners = new Map<ServiceConfig, ApplicationConfig>();
  for (const { entrance, service } of pairs) {
    const supplied = [...owners.values()];
    const isKeptForMain = owners.size === services.length - 1 && ![entrance, ...supplied].some((one) => one === main);
    if (!owners.has(service) && !supplied.includes(entrance) && !isKeptForMain) owners.set(service, entrance);
  }
  return owners;
}
