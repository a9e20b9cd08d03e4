import { mayMove } from '../../core/base/mode.ts';
import { getLogGroupName } from '../../core/base/names.ts';
import { type EksCluster, listEksClusters } from '../../core/compute/eks/clusters.ts';
import { getEksFunctionSuffix, getEksFunctions, listDriverVerbs } from '../../core/compute/eks/names.ts';
import { listServicesOfKind } from '../../core/compute/rules.ts';
import { buildArn, type DeploymentTarget } from '../deployment-target.ts';
import { createCountDriverGrants } from './count-drivers.ts';
import type { Grant } from './grant.ts';

export const EKS_GRANTS = createCountDriverGrants(
  'Pods',
  (app, verb) => (listServicesOfKind(app, 'eks').length === 0 ? [] : [getEksFunctions('*')[verb]]),
  { wildcardReason: 'each cluster has such a function, and naming them all would make the template too long' },
);

/** Lambda developer guide, "Giving Lambda functions access to resources in an Amazon VPC". */
const VPC_ACTIONS = [
  'ec2:CreateNetworkInterface',
  'ec2:DescribeNetworkInterfaces',
  'ec2:DescribeSubnets',
  'ec2:DeleteNetworkInterface',
  'ec2:AssignPrivateIpAddresses',
  'ec2:UnassignPrivateIpAddresses',
];

/** The IAM rights of the role in the stack `muster-eks`. Its Kubernetes rights come from each cluster's access entry. */
export const getEksDriverGrants = (deployment: DeploymentTarget, clusters: readonly EksCluster[]): readonly Grant[] => [
  {
    sid: 'Logs',
    actions: ['logs:CreateLogStream', 'logs:PutLogEvents'],
    resources: clusters.flatMap(({ region, cluster }) =>
      listDriverVerbs(deployment.scopedConfig.deployment).map((verb) =>
        buildArn('logs', region, `log-group:${getLogGroupName(getEksFunctionSuffix(verb, cluster))}:*`),
      ),
    ),
    wildcardReason: 'Lambda names the log streams of a log group itself',
  },
  {
    sid: 'FindClusters',
    actions: ['eks:DescribeCluster'],
    isReadOnly: true,
    resources: clusters.map(({ region, cluster }) => buildArn('eks', region, `cluster/${cluster}`)),
  },
  ...(clusters.some(({ vpc }) => vpc !== undefined) ? allowJoinVpc(deployment) : []),
];

/**
 * The rights that Lambda needs to attach the driver to a VPC. They cover every network interface, so if any application
 * is below `mode: move`, they are denied to the driver's code. The Deny does not affect Lambda's own calls, which lack
 * `lambda:SourceFunctionArn`.
 */
function allowJoinVpc({ allAccountsConfig }: DeploymentTarget): readonly Grant[] {
  const wildcardReason = 'Lambda demands these on all resources for a function in a VPC';
  const grant: Grant = { sid: 'JoinVpc', actions: VPC_ACTIONS, resources: ['*'], wildcardReason };
  if (Object.values(allAccountsConfig.applications).every(mayMove)) return [grant];
  const conditions = { ArnLike: { 'lambda:SourceFunctionArn': buildArn('lambda', '*', 'function:*') } };
  return [grant, { ...grant, sid: 'WithholdVpcFromCode', isDeny: true, conditions }];
}

/** Returns the ARN of the `set` function of each cluster in which no application's mode allows scaling. */
export const listWithheldEksFunctionArns = ({ scopedConfig }: DeploymentTarget): readonly string[] =>
  listEksClusters(scopedConfig)
    .filter(({ deployments }) => deployments.every(({ mayScale }) => !mayScale))
    .map(({ region, cluster }) => buildArn('lambda', region, `function:${getEksFunctions(cluster).set}`));
