import {
  DescribeDBClusterParameterGroupsCommand,
  DescribeDBEngineVersionsCommand,
  DescribeDBParameterGroupsCommand,
  DescribeDBSubnetGroupsCommand,
  DescribeOrderableDBInstanceOptionsCommand,
  type RDSClient,
} from '@aws-sdk/client-rds';
import {
  listInstanceClasses,
  listRequiredGroups,
  type RegionCapabilities,
  type SubnetOrParameterGroup,
} from '../../core/data/region-capabilities.ts';
import type { DatabaseShape } from '../../core/data/shape.ts';
import { readKmsKeyState } from '../aws/key-state.ts';
import { getRdsClient } from '../aws/rds.ts';
import type { ClientOptions } from '../base/clients.ts';
import { isNotFoundError } from '../base/errors.ts';

/** Reads everything that making a database of this shape needs. Changes nothing. */
export async function readRegionCapabilities(
  region: string,
  clientOptions: ClientOptions,
  shape: DatabaseShape,
  engineVersion: string,
): Promise<RegionCapabilities> {
  const rds = getRdsClient(region, clientOptions);
  const Engine = String(shape.cluster['Engine']);
  const kmsKeyId = shape.cluster['KmsKeyId'];
  const [versions, classes, groups, kmsKeyState] = await Promise.all([
    rds.send(new DescribeDBEngineVersionsCommand({ Engine, EngineVersion: engineVersion })),
    Promise.all(
      listInstanceClasses(shape).map((instanceClass) =>
        listClassIfOrderable(rds, Engine, engineVersion, instanceClass),
      ),
    ),
    Promise.all(listRequiredGroups(shape).map((group) => defaultToEmptyIfNotFound(describeGroup(rds, group)))),
    typeof kmsKeyId === 'string' ? readKmsKeyState(region, clientOptions, kmsKeyId) : undefined,
  ]);
  return {
    parameterGroupFamily: versions.DBEngineVersions?.[0]?.DBParameterGroupFamily,
    offeredClasses: classes.flat(),
    existingGroups: groups.flat(),
    kmsKeyState,
  };
}

async function listClassIfOrderable(rds: RDSClient, Engine: string, EngineVersion: string, DBInstanceClass: string) {
  const input = { Engine, EngineVersion, DBInstanceClass, MaxRecords: 20 };
  const { OrderableDBInstanceOptions: orderable = [] } = await rds.send(
    new DescribeOrderableDBInstanceOptionsCommand(input),
  );
  return orderable.length > 0 ? [DBInstanceClass] : [];
}

async function describeGroup(
  rds: RDSClient,
  { kind, name }: SubnetOrParameterGroup,
): Promise<readonly SubnetOrParameterGroup[]> {
  switch (kind) {
    case 'subnet':
      await rds.send(new DescribeDBSubnetGroupsCommand({ DBSubnetGroupName: name }));
      return [{ kind, name }];
    case 'cluster': {
      const answer = await rds.send(new DescribeDBClusterParameterGroupsCommand({ DBClusterParameterGroupName: name }));
      return [{ kind, name, family: answer.DBClusterParameterGroups?.[0]?.DBParameterGroupFamily }];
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
