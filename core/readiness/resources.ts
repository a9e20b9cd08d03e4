import { listServiceTargetGroups } from '../aws/target-groups.ts';
import { dispatchByKind, type HandlersByKind } from '../base/by-kind.ts';
import type { DatabaseConfig, ServiceConfig } from '../base/config/schema.ts';
import type { Side } from '../base/side.ts';
import type { CheckContext } from '../checks/check.ts';
import { type Pair, readPair } from '../checks/comparison.ts';
import type { ServiceNetwork } from '../compute/checks.ts';
import { readUnknownNetwork } from '../compute/driver-checks.ts';
import { readEcsNetwork } from '../compute/ecs/checks/networks.ts';
import { listEcsServices, readEcsService } from '../compute/ecs/checks/services.ts';
import { readGroupNetwork } from '../compute/scaling-groups.ts';
import { readSubnetsById } from '../compute/subnets.ts';
import { readAuroraSettings } from '../data/aurora-global/checks/read-settings.ts';
import type { DatabaseSettings } from '../data/database-settings.ts';
import { readReplicaSettings } from '../data/rds-replica/read-settings.ts';

const DATABASE_READERS: HandlersByKind<
  DatabaseConfig,
  'kind',
  Promise<DatabaseSettings | undefined>,
  [CheckContext, Side]
> = {
  'aurora-global': readAuroraSettings,
  'rds-replica': readReplicaSettings,
  none: async () => undefined,
};
const NETWORK_READERS: HandlersByKind<ServiceConfig, 'kind', Promise<ServiceNetwork>, [CheckContext, Side]> = {
  ecs: readEcsNetwork,
  ec2: readGroupNetwork,
  eks: readUnknownNetwork,
  lambda: readUnknownNetwork,
  function: readUnknownNetwork,
};

/** Returns undefined if the application has no database. */
export const readDatabase = (context: CheckContext, side: Side): Promise<DatabaseSettings | undefined> =>
  dispatchByKind(DATABASE_READERS, 'kind', context.app.database, context, side);

export async function readDatabasePairs(context: CheckContext): Promise<readonly Pair<DatabaseSettings>[]> {
  const { home, standby } = await readPair((side) => readDatabase(context, side));
  return home && standby ? [{ home, standby }] : [];
}

const readNetwork = (context: CheckContext, service: ServiceConfig, side: Side): Promise<ServiceNetwork> =>
  dispatchByKind(NETWORK_READERS, 'kind', service, context, side);

export const readStandbyNetworks = (context: CheckContext): Promise<readonly ServiceNetwork[]> =>
  Promise.all(context.app.services.map((service) => readNetwork(context, service, 'standby')));

export const readServicePairs = (context: CheckContext): Promise<readonly Pair<ServiceNetwork>[]> =>
  Promise.all(
    context.app.services.map((service) =>
      readPair(async (side) => ({ ...(await readNetwork(context, service, side)), partName: service.name })),
    ),
  );

export const readVpcId = async (
  { read }: CheckContext,
  { region, subnetIds }: ServiceNetwork,
): Promise<string | undefined> =>
  subnetIds.length === 0 ? undefined : (await readSubnetsById(read, region, subnetIds))[0]?.VpcId;

/** Returns the target groups of the services' deployments. Blue/green deployments use groups that muster.yaml does not name. */
export async function readDeployedTargetGroups({ app, read }: CheckContext, side: Side): Promise<readonly string[]> {
  const services = await Promise.all(listEcsServices(app, [side]).map((service) => readEcsService(read, service)));
  return services.flatMap(listServiceTargetGroups);
}
