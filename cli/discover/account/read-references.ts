import { DescribeTaskDefinitionCommand, ECSClient } from '@aws-sdk/client-ecs';
import { paginateDescribeDBProxyEndpoints, paginateDescribeDBProxyTargets, RDSClient } from '@aws-sdk/client-rds';
import { findDataEndpointKind } from '../../../core/aws/data-endpoints.ts';
import { isNotFoundError } from '../../../lambdas/base/errors.ts';
import {
  type AliasOrCname,
  type DatabaseEndpoint,
  type EcsService,
  normalizeRdsId,
  type RegionInventory,
} from '../inventory.ts';
import { hasOwnPort } from '../likely-workers.ts';
import { listResolvedAddresses } from '../named-databases.ts';
import { listVariables, parseVariables } from '../variables.ts';
import { type AccountReader, flatMapInBatches, readAllPages, requireMember } from './reader.ts';

/** Adds the variables and ports of their task definitions to services. A daemon is skipped, because it is never moved. */
export const addVariables = (
  services: readonly EcsService[],
  region: string,
  reader: AccountReader,
): Promise<readonly EcsService[]> =>
  flatMapInBatches(services, async (service) => {
    const { taskDefinition, isDaemon } = service;
    if (taskDefinition === undefined || isDaemon) return [service];
    const command = new DescribeTaskDefinitionCommand({ taskDefinition });
    let hasPort: boolean | undefined;
    const { items } = await reader.list(
      region,
      'ecs:DescribeTaskDefinition',
      async () => {
        const answer = await reader.getClient(ECSClient, region).send(command);
        const containers = requireMember(answer.taskDefinition?.containerDefinitions);
        hasPort = hasOwnPort(containers);
        return parseVariables(containers);
      },
      taskDefinition,
    );
    return [{ ...service, variables: items, hasPort }];
  });

/** Returns the databases behind the RDS proxies that the services name. Makes no call if they name none. */
export function readProxyEndpoints(
  regions: readonly RegionInventory[],
  records: readonly AliasOrCname[],
  reader: AccountReader,
): Promise<readonly DatabaseEndpoint[]> {
  const hosts = listResolvedAddresses(listVariables(regions.flatMap(({ services }) => services.items)), records);
  return readProxies(regions, hosts, reader);
}

/** Returns the databases behind those of the hosts that are RDS proxies. */
export function readProxies(
  regions: readonly RegionInventory[],
  hosts: readonly string[],
  reader: AccountReader,
): Promise<readonly DatabaseEndpoint[]> {
  const proxies = regions.flatMap(({ region }) =>
    hosts.filter((host) => findDataEndpointKind(host, region) === 'proxy').map((host) => ({ host, region })),
  );
  return flatMapInBatches(proxies, async ({ host, region }) =>
    (await readProxyTargetIds(host, region, reader)).map((databaseId) => ({ host, region, databaseId })),
  );
}

/** A proxy's host is `PROXY.proxy-...`, or `ENDPOINT.endpoint.proxy-...` for an additional endpoint. */
async function readProxyTargetIds(host: string, region: string, reader: AccountReader): Promise<readonly string[]> {
  const paging = { client: reader.getClient(RDSClient, region) };
  const list = async (action: string, read: () => Promise<readonly string[]>): Promise<readonly string[]> => {
    const readUnlessAbsent = (): Promise<readonly string[]> =>
      read().catch((error: unknown) => (isNotFoundError(error) ? [] : Promise.reject(error)));
    return (await reader.list(region, action, readUnlessAbsent)).items;
  };
  const [name, secondLabel] = host.split('.');
  const [DBProxyName] =
    secondLabel === 'endpoint'
      ? await list('rds:DescribeDBProxyEndpoints', () =>
          readAllPages(paginateDescribeDBProxyEndpoints(paging, { DBProxyEndpointName: name }), (page) =>
            page.DBProxyEndpoints?.flatMap((endpoint) => endpoint.DBProxyName ?? []),
          ),
        )
      : [name];
  if (DBProxyName === undefined) return [];
  return list('rds:DescribeDBProxyTargets', () =>
    readAllPages(paginateDescribeDBProxyTargets(paging, { DBProxyName }), (page) =>
      page.Targets?.map((target) => normalizeRdsId(target.TrackedClusterId || target.RdsResourceId)),
    ),
  );
}
