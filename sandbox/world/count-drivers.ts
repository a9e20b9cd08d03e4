import type { ApplicationConfig, Config } from '../../core/base/config/schema.ts';
import { getEksVariables, listEksClusters, pickClusterConfig } from '../../core/compute/eks/clusters.ts';
import { getEksFunctions, getEksRoleName, listDriverVerbs } from '../../core/compute/eks/names.ts';
import type { CountAnswer, CountEvent } from '../../core/drivers/protocol.ts';
import { EKS_DRIVER_FUNCTION } from '../../core/flows/functions.ts';
import { toJsonResponse } from '../../simulator/aws/services/eks/api-server.ts';
import type { Workload } from '../../simulator/aws/services/eks/workload.ts';
import type { Host } from '../../simulator/network/hosts.ts';
import type { AssumedRole } from '../../simulator/wire.ts';
import type { Account, Accounts } from './accounts.ts';
import type { Artifacts } from './deployment.ts';
import { toWorkloadKey } from './kinds/count-drivers.ts';
import { formatObeyingCode, STAND_IN_DOMAIN } from './stand-in-code.ts';

const FUNCTION_DEFAULTS = { handler: 'index.handler', retries: 0, maximumAge_s: 60 } as const;

/** Deploys the stacks `muster-eks` with their real code, and a stand-in for each function of a team's service. */
export function deployCountDrivers(config: Config, artifacts: Artifacts, accounts: Accounts): void {
  const { bundle, timeout_s, memory_mb } = EKS_DRIVER_FUNCTION;
  for (const cluster of listEksClusters(config)) {
    const { lambda } = accounts.others.find(({ id }) => id === cluster.account) ?? accounts.own;
    // Without constants, a bundle has its configuration in its text.
    const constants =
      artifacts.constants === undefined ? {} : { MUSTER_CONFIG: JSON.stringify(pickClusterConfig(config, cluster)) };
    for (const verb of listDriverVerbs(config.deployment)) {
      const name = getEksFunctions(cluster.cluster)[verb];
      const code = { source: artifacts.bundles[bundle] ?? '', constants, environment: getEksVariables(cluster, verb) };
      lambda.define(cluster.region, { ...FUNCTION_DEFAULTS, ...code, name, timeout_s, memory_mb });
    }
  }
  for (const app of Object.values(config.applications))
    for (const region of [app.home, app.standby]) deployStandIns(app, accounts.of(app), region);
}

/**
 * Returns the EKS driver's role if the access key belongs to a function in an application's account. No other function
 * calls AWS from there.
 */
export const findEksDriverRole = ({ others }: Accounts, accessKeyId: string): AssumedRole | undefined =>
  others.flatMap(({ id: accountId, lambda }) => {
    const found = lambda.functionOf(accessKeyId);
    return found === undefined ? [] : [{ accountId, name: getEksRoleName(found.region), session: found.name }];
  })[0];

/**
 * Deploys stand-ins for the team's count drivers in a region, with `body` as the handler's code. The default handler
 * works correctly.
 */
export function deployStandIns(app: ApplicationConfig, { id, lambda }: Account, region: string, body?: string): void {
  const source = `exports.handler = async (event) => { ${body ?? formatObeyingCode(id)} };`;
  for (const name of app.services.flatMap((one) => (one.kind === 'function' ? Object.values(one.function) : [])))
    lambda.define(region, { ...FUNCTION_DEFAULTS, name, source, timeout_s: 30, memory_mb: 256, environment: {} });
}

/** Returns the simulated host with this name: an EKS cluster's API server, or the backend that a stand-in driver calls. */
export function findCountDriverHost({ own, others }: Accounts, name: string): Host | undefined {
  if (name.endsWith('.eks.amazonaws.com'))
    return [own, ...others].flatMap(({ services }) => services.eks.findHost(name) ?? [])[0];
  if (!name.endsWith(STAND_IN_DOMAIN)) return undefined;
  const [accountId, region = ''] = name.split('.');
  const { ownWorkloads } = (others.find(({ id }) => id === accountId) ?? own).services.eks;
  return {
    region,
    respond: ({ body }) => {
      const event = JSON.parse(Buffer.from(body).toString() || '{}') as CountEvent;
      return toJsonResponse(200, obeyEvent(ownWorkloads.get(toWorkloadKey({ ...event, region })), event));
    },
  };
}

function obeyEvent(workload: Workload | undefined, event: CountEvent): CountAnswer {
  if (workload?.bounds === undefined)
    return { error: { kind: 'refused', code: 'NotFound', detail: 'there is no such service' } };
  const { replicas: desired, bounds, pods, startFailure } = workload;
  if (event.do === 'observe') {
    const counts = { desired, ready: workload.listReadyIps().length, present: pods.length };
    return { ...counts, ...bounds, ...(startFailure === undefined ? {} : { startFailure }) };
  }
  workload.setBounds({ min: event.min ?? bounds.min, max: event.max ?? bounds.max });
  workload.scale(event.desired ?? desired);
  return {};
}
