import { listFurtherEntrances } from '../base/config/entrances.ts';
import type { ApplicationConfig, Config, KeyProblem } from '../base/config/schema.ts';
import { getStandbyCheckId, servesBoth } from '../base/config/serves.ts';
import { hasZone } from '../base/config/traffic-zone.ts';
import { getDatabaseRules } from '../data/kinds.ts';
import { canRouteToBoth } from '../traffic/kinds.ts';

const SHARED_ROUTINGS: readonly string[] = ['latency', 'geolocation', 'weighted'];

/** Rejects settings with which users cannot be in both regions at once, or cannot be taken out of one. */
export const checkServesBoth = ({ applications }: Config): readonly KeyProblem[] =>
  Object.entries(applications).flatMap(([name, app]) =>
    [...(servesBoth(app) ? listObstacles(app) : []), ...checkStandbyCheck(name, app, applications)].map((problem) => ({
      ...problem,
      path: ['applications', name, ...problem.path],
    })),
  );

/** Returns the key beside which the file would refuse `serves: both`, so that no fix advises it. */
export function findServesBothObstacle(app: ApplicationConfig): string | undefined {
  if (listFurtherEntrances(app.traffic).length > 0) return 'traffic.entrances';
  const [obstacle] = listObstacles(app);
  return obstacle && obstacle.path.join('.') + (typeof obstacle.value === 'object' ? '' : `: ${obstacle.value}`);
}

function checkStandbyCheck(
  name: string,
  app: ApplicationConfig,
  applications: Config['applications'],
): readonly KeyProblem[] {
  const value = getStandbyCheckId(app);
  const path = ['traffic', 'standbyCheckId'];
  if (value === undefined) {
    const fix =
      "add this key: with 'serves: both', Muster takes the standby out through the health check of its record sets";
    return servesBoth(app) && hasZone(app.traffic) && canRouteToBoth(app.traffic) ? [{ path, value, fix }] : [];
  }
  if (!servesBoth(app)) return [{ path, value, fix: "remove this key, or add 'serves: both' to the application" }];
  const [owner] =
    Object.entries(applications).find(
      ([otherName, { traffic }]) =>
        otherName !== name && Object.entries(traffic).some(([key, id]) => key.endsWith('CheckId') && id === value),
    ) ?? [];
  const fix = `give ${name} a health check of its own: ${owner} has this one too, and a take-out would move the users of both`;
  return owner === undefined ? [] : [{ path, value, fix }];
}

function listObstacles(app: ApplicationConfig): readonly KeyProblem[] {
  const { armed, data = [], database, listener, services, traffic } = app;
  const { servesBothFix } = getDatabaseRules(app);
  const routing = 'routing' in traffic ? traffic.routing : undefined;
  const reject = (isWrong: boolean, path: KeyProblem['path'], value: unknown, fix: string): readonly KeyProblem[] =>
    isWrong ? [{ path, value, fix: `${fix}. Or remove 'serves: both'` }] : [];

  return [
    ...reject(
      !canRouteToBoth(traffic),
      ['traffic', 'strategy'],
      traffic.strategy,
      "write 'record' or 'accelerator': this strategy sends all users to one region",
    ),
    ...reject(
      routing !== undefined && !SHARED_ROUTINGS.includes(routing),
      ['traffic', 'routing'],
      routing,
      `write one of ${SHARED_ROUTINGS.join(', ')}: only these send users to both regions`,
    ),
    ...reject(
      armed !== undefined,
      ['armed'],
      armed,
      'remove it: resolvers point to the standby every day, so they are no witness that home is lost',
    ),
    ...reject(
      listener !== undefined,
      ['listener'],
      listener,
      "remove it: the standby's listener must always forward to the application",
    ),
    ...reject(servesBothFix !== null, ['database', 'kind'], database.kind, servesBothFix ?? ''),
    ...data.flatMap((store, index) =>
      reject(
        'writes' in store && store.writes === 'one-region',
        ['data', index, 'writes'],
        'one-region',
        "remove 'one-region': users write to this table in both regions",
      ),
    ),
    ...services.flatMap((service, index) =>
      reject(
        service.idle.desired === 0 && !('worker' in service && service.worker),
        ['services', index, 'idle', 'desired'],
        0,
        "write the normal size of each region: the standby has users every day. If it runs at home only, add 'worker: true'",
      ),
    ),
  ];
}
