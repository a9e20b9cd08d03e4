import { ROUTES_PER_TABLE_QUOTA } from '../../core/readiness/checks/isolation.ts';
import { buildArn, type DeploymentTarget } from '../deployment-target.ts';
import { DENY_ALL_GRANT, type Grant, listApplications, scopeToModes, unique } from './grant.ts';
import type { MusterResourceArns } from './muster-resources.ts';
import { allowReadAlarms } from './traffic.ts';

const listIsolatedSubnets = (deployment: DeploymentTarget): readonly string[] =>
  unique(listApplications(deployment).flatMap(({ drill }) => drill?.isolate?.subnets ?? []));

/** The step `isolate` may run the stack's experiments. No function may create or change a template. */
export function allowRunExperiments(deployment: DeploymentTarget, arns: MusterResourceArns): readonly Grant[] {
  if (arns.experimentTemplateArns === undefined) return [];
  const experimentsArn = buildArn('fis', deployment.region, 'experiment/*');
  const wildcardReason = 'FIS names an experiment when it starts';
  return [
    {
      sid: 'StartExperiments',
      actions: ['fis:StartExperiment'],
      resources: [...arns.experimentTemplateArns, experimentsArn],
      wildcardReason,
    },
    {
      sid: 'FollowExperiments',
      actions: ['fis:GetExperiment', 'fis:StopExperiment'],
      resources: [experimentsArn],
      wildcardReason,
    },
    {
      sid: 'FisServiceRole',
      actions: ['iam:CreateServiceLinkedRole'],
      resources: [buildArn('iam', '', 'role/aws-service-role/fis.amazonaws.com/AWSServiceRoleForFIS')],
      conditions: { StringEquals: { 'iam:AWSServiceName': 'fis.amazonaws.com' } },
    },
    ...allowReadAlarms(deployment),
  ];
}

export function allowCheckIsolation(deployment: DeploymentTarget): readonly Grant[] {
  if (listIsolatedSubnets(deployment).length === 0) return [];
  const quotaArn = buildArn('servicequotas', deployment.region, `vpc/${ROUTES_PER_TABLE_QUOTA.QuotaCode}`);
  return [
    {
      sid: 'SeeRouteTables',
      actions: ['ec2:DescribeRouteTables'],
      isReadOnly: true,
      resources: ['*'],
      wildcardReason: 'it takes no resource',
    },
    { sid: 'SeeRoutesQuota', actions: ['servicequotas:GetServiceQuota'], isReadOnly: true, resources: [quotaArn] },
  ];
}

/**
 * The rights of the role that FIS assumes. They are the route table statements of the FIS user guide's "Cross-Region:
 * Connectivity", limited to the standby region and the configured subnets. The tag `managedByFIS` identifies the
 * resources that FIS creates.
 */
export function getExperimentGrants(deployment: DeploymentTarget): readonly Grant[] {
  const allow = (
    sid: string,
    actions: string,
    resourcePatterns: string,
    StringEquals?: Record<string, string | string[]>,
  ): Grant => ({
    sid,
    actions: actions.split(' ').map((action) => `ec2:${action}`),
    resources: resourcePatterns
      .split(' ')
      .map((pattern) => (pattern === '*' ? pattern : buildArn('ec2', deployment.region, pattern))),
    ...(StringEquals && { conditions: { StringEquals } }),
    ...(resourcePatterns.includes('*') && { wildcardReason: 'FIS finds or creates these when the experiment starts' }),
  });

  const createdResources = 'route-table/* network-interface/* prefix-list/*';
  const createActions = 'CreateRouteTable CreateNetworkInterface CreateManagedPrefixList';
  const changeActions = 'CreateRoute DisassociateRouteTable ModifyVpcEndpoint ModifyManagedPrefixList';
  const associateActions = 'AssociateRouteTable ReplaceRouteTableAssociation';
  const describedTypes =
    'NetworkInterfaces Vpcs VpcPeeringConnections ManagedPrefixLists Subnets RouteTables VpcEndpoints';
  const fisTagCondition = { 'aws:RequestTag/managedByFIS': 'true' };

  const subnets = listIsolatedSubnets(scopeToModes(deployment, 'move')).map((id) => `subnet/${id}`);
  if (subnets.length === 0) return [DENY_ALL_GRANT];

  return [
    allow('Create', createActions, createdResources, fisTagCondition),
    allow('Tag', 'CreateTags', createdResources, { ...fisTagCondition, 'ec2:CreateAction': createActions.split(' ') }),
    allow('ChangeOwn', `${changeActions} ${createActions.replaceAll('Create', 'Delete')}`, createdResources, {
      'aws:ResourceTag/managedByFIS': 'true',
    }),
    allow(
      'UseNetwork',
      'CreateRouteTable CreateNetworkInterface ModifyVpcEndpoint',
      'vpc/* security-group/* vpc-endpoint/*',
    ),
    allow('UseRoutes', `${associateActions} GetManagedPrefixListEntries`, 'route-table/* prefix-list/*'),
    allow('UseSubnets', `${associateActions} DisassociateRouteTable CreateNetworkInterface`, subnets.join(' ')),
    allow('See', describedTypes.replace(/\w+/g, 'Describe$&'), '*', { 'aws:RequestedRegion': deployment.region }),
  ];
}
