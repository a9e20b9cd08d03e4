import type { ApplicationConfig, ServiceConfig } from '../../core/base/config/schema.ts';
import { hasZone } from '../../core/base/config/traffic-zone.ts';
import { listZoneRoles } from '../../core/base/config/zone-roles.ts';
import { known, unknown } from '../../core/base/observed.ts';
import type { ReadAws } from '../../core/checks/check.ts';
import { getComputeRules } from '../../core/compute/kinds.ts';
import { listStores } from '../../core/data/stores.ts';
import { evaluateHomeSamples, HOME_PARTS } from '../../core/plan/placement/home.ts';
import type { Topology } from '../../core/plan/placement/topology.ts';
import { getTrafficRules } from '../../core/traffic/kinds.ts';
import { readTrafficRecords } from '../../core/traffic/read-records.ts';
import { observeRecordSets } from '../../lambdas/aws/records.ts';
import { getClientOptions } from '../../lambdas/base/client-options.ts';
import type { RetryPolicy } from '../../lambdas/base/clients.ts';
import { toObserved, tryCall } from '../../lambdas/base/errors.ts';
import { createCapacityClient } from '../../lambdas/compute/capacity.ts';
import { observeStores } from '../../lambdas/data/stores.ts';
import { observeAppDatabase } from '../../lambdas/plan/observe.ts';

/** The timeout of an observation, including the wait for the rate limiter. The guard also limits each response. */
const LIMIT_MS = 120_000;
/** Sets `isBestEffort`, because other calls get short timeouts that are meant for a Lambda function in the same region. */
const RETRY: RetryPolicy = { timeout_ms: LIMIT_MS, attempts: 3, isBestEffort: true };

export const hasDriver = (service: ServiceConfig): boolean =>
  getComputeRules(service).callsByPurpose.scale.includes('lambda:InvokeFunction');

/** Outside Lambda, only the checks' reader can assume a zone's role. The checks also report why it failed. */
const observeRecords = (app: ApplicationConfig, read: ReadAws): Promise<Topology['recordSets']> =>
  listZoneRoles(app.traffic).length === 0
    ? tryCall(observeRecordSets(app, RETRY)).then(toObserved)
    : readTrafficRecords(read, app).then(known, () => undefined);

/** Builds the topology from AWS APIs alone. `observeTopology` would also query DNS resolvers and invoke drivers. */
export async function observeAsIfHomeWereLost(
  application: string,
  app: ApplicationConfig,
  read: ReadAws,
): Promise<Topology> {
  const now_ms = Date.now();
  const at = new Date(now_ms).toISOString();

  const client = createCapacityClient(app.standby, 'standby', getClientOptions(app, RETRY));
  const storeLimits = { sourceTimeout_ms: LIMIT_MS, targetRetry: RETRY, deadline_ms: now_ms + LIMIT_MS };
  const [database, stores, standbyServices, recordSets] = await Promise.all([
    tryCall(observeAppDatabase(app, now_ms, { home_ms: LIMIT_MS, standbyRetry: RETRY })),
    tryCall(observeStores(listStores(app), app, { from: app.home, to: app.standby }, now_ms, storeLimits)),
    Promise.all(
      app.services.map(async (service) =>
        hasDriver(service)
          ? unknown('an audit calls neither a driver nor Kubernetes')
          : toObserved(await tryCall(client.observeCount(service))),
      ),
    ),
    hasZone(app.traffic) && getTrafficRules(app.traffic).isRoutedHome !== null ? observeRecords(app, read) : undefined,
  ]);

  const probes = HOME_PARTS.map((part) => ({ part, what: part, result: 'silent', detail: 'taken as lost' }) as const);
  return {
    application,
    at,
    home: evaluateHomeSamples([
      { at, probes },
      { at, probes },
    ]),
    database: database.ok ? database.value : unknown(database.failure.text),
    stores: stores.ok ? stores.value : listStores(app).map(() => unknown(stores.failure.text)),
    standbyServices,
    homeServices: app.services.map(() => unknown('home is taken as lost')),
    traffic: known({ answer: 'home', addresses: [] }),
    ...(recordSets && { recordSets }),
  };
}
