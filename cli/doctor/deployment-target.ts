import { DescribeTableCommand, DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { type FunctionConfiguration, LambdaClient, paginateListFunctions } from '@aws-sdk/client-lambda';
import type { OperationKind } from '../../core/base/kinds.ts';
import * as names from '../../core/base/names.ts';
import { formatDeployCommand } from '../../core/base/printed-commands.ts';
import { isNotFoundError } from '../../lambdas/base/errors.ts';
import { createCliClientConfig } from '../aws-account.ts';
import { readAllPages } from '../discover/reader.ts';

export const getDeployedNames = (prefix: string) => ({
  table: names.getLedgerTableName(prefix),
  macKeyAlias: `alias/${names.getMacKeyAlias(prefix)}`,
  getMachineName: (kind: OperationKind): string => names.getStateMachineName(prefix, kind),
  getFunctionName: (name: string): string => names.getDeployedFunctionName(prefix, name),
});

export interface DeploymentTarget {
  readonly prefix: string;
  readonly region: string;
  /** The applications' home regions. Muster's main stack must not be deployed in them. */
  readonly homeRegions: readonly string[];
}

export const DEPLOY_COMMAND = formatDeployCommand();

export const NOT_DEPLOYED_ADVICE = { means: 'Muster is not (wholly) deployed', todo: DEPLOY_COMMAND };

export async function listDeployedFunctions(region: string, prefix: string): Promise<readonly FunctionConfiguration[]> {
  const lambda = new LambdaClient(createCliClientConfig(region));
  const allFunctions = await readAllPages(paginateListFunctions({ client: lambda }, {}), (page) => page.Functions);
  return allFunctions.filter((configuration) => configuration.FunctionName?.startsWith(`${prefix}-`));
}

/** Returns false only if AWS confirms that the region has neither Muster's functions nor its ledger table. */
export async function isPossiblyDeployed({ prefix, region }: DeploymentTarget): Promise<boolean> {
  try {
    if ((await listDeployedFunctions(region, prefix)).length > 0) return true;
    const dynamodb = new DynamoDBClient(createCliClientConfig(region));
    await dynamodb.send(new DescribeTableCommand({ TableName: getDeployedNames(prefix).table }));
    return true;
  } catch (error) {
    return !isNotFoundError(error);
  }
}
