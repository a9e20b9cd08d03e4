import {
  DescribeAccountAttributesCommand,
  DescribeDBClusterParameterGroupsCommand,
  DescribeDBEngineVersionsCommand,
  DescribeDBParameterGroupsCommand,
  DescribeDBSubnetGroupsCommand,
  DescribeOptionGroupsCommand,
  DescribeOrderableDBInstanceOptionsCommand,
  type RDSClient,
} from '@aws-sdk/client-rds';
import {
  listInstanceClasses,
  listRequiredGroups,
  listRequiredKeys,
  type RegionCapabilities,
  type SubnetOrParameterGroup,
} from '../../core/data/region-capabilities.ts';
import type { DatabaseShape } from '../../core/data/shape.ts';
import { readKmsKeyState } from '../aws/key-state.ts';
import { getRdsClient } from '../aws/rds.ts';
import type { ClientOptions } from '../base/clients.ts';
import { isNotFoundError } from '../base/errors.ts';
import { readJoinedPages } from '../base/pagination.ts';

/** Reads the engine versions, instance classes, groups, keys and quotas needed to create this database in a region. */
export async function readRegionCapabilities(
  region: string,
  clientOptions: ClientOptions,
  shape: DatabaseShape,
  engineVersion: string,
): Promise<RegionCapabilities> {
  const rds = getRdsClient(region, clientOptions);
  const Engine = String(shape.cluster['Engine']);
  const [versions, offers, groups, keyStates, freeQuotas] = await Promise.all([
    readJoinedPages((cursor) =>
      rds.send(new DescribeDBEngineVersionsCommand({ Engine, EngineVersion: engineVersion, ...cursor })),
    ),
    Promise.all(
      listInstanceClasses(shape).map((instanceClass) => listInstanceOffers(rds, Engine, engineVersion, instanceClass)),
    ),
    Promise.all(listRequiredGroups(shape).map((group) => defaultToEmptyIfNotFound(describeGroup(rds, group)))),
    Promise.all(
      listRequiredKeys(shape).map(async (key) => [key, await readKmsKeyState(region, clientOptions, key)] as const),
    ),
    readFreeQuotas(rds),
  ]);

  return {
    parameterGroupFamily: versions.DBEngineVersions?.[0]?.DBParameterGroupFamily,
    versionOffer: versions.DBEngineVersions?.[0] ?? {},
    instanceOffers: offers.flat(),
    existingGroups: groups.flat(),
    keyStates: Object.fromEntries(keyStates),
    freeQuotas,
  };
}

export async function readFreeQuotas(rds: RDSClient): Promise<RegionCapabilities['freeQuotas']> {
  const { AccountQuotas: quotas = [] } = await rds.send(new DescribeAccountAttributesCommand({}));
  return Object.fromEntries(
    quotas.map(({ AccountQuotaName = '', Max = Number.POSITIVE_INFINITY, Used = 0 }) => [AccountQuotaName, Max - Used]),
  );
}

async function listInstanceOffers(rds: RDSClient, Engine: string, EngineVersion: string, DBInstanceClass: string) {
  const input = { Engine, EngineVersion, DBInstanceClass, MaxRecords: 100 };
  const { OrderableDBInstanceOptions: orderable = [] } = await readJoinedPages((cursor) =>
    rds.send(new DescribeOrderableDBInstanceOptionsCommand({ ...input, ...cursor })),
  );
  return orderable;
}

async function describeGroup(
  rds: RDSClient,
  { kind, name }: SubnetOrParameterGroup,
): Promise<readonly SubnetOrParameterGroup[]> {
  switch (kind) {
    case 'subnet': {
      const answer = await rds.send(new DescribeDBSubnetGroupsCommand({ DBSubnetGroupName: name }));
      const zones = answer.DBSubnetGroups?.[0]?.Subnets?.flatMap((subnet) => subnet.SubnetAvailabilityZone?.Name ?? []);
      return [{ kind, name, zones: [...new Set(zones)] }];
    }
    case 'cluster': {
      const answer = await rds.send(new DescribeDBClusterParameterGroupsCommand({ DBClusterParameterGroupName: name }));
      return [{ kind, name, family: answer.DBClusterParameterGroups?.[0]?.DBParameterGroupFamily }];
    }
    case 'option': {
      const answer = await rds.send(new DescribeOptionGroupsCommand({ OptionGroupName: name }));
      return [{ kind, name, majorVersion: answer.OptionGroupsList?.[0]?.MajorEngineVersion }];
    }
    case 'instance': {
      const answer = await rds.send(new DescribeDBParameterGroupsCommand({ DBParameterGroupName: name }));
      return [{ kind, name, family: answer.DBParameterGroups?.[0]?.DBParameterGroupFamily }];
    }
  }
}

const defaultToEmptyIfNotFound = async <T>(call: Promise<readonly T[]>): Promise<readonly T[]> => {
  try {
    return await call;
  } catch (error) {
    if (isNotFoundError(error)) return [];
    throw error;
  }
};
