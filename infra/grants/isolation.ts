import { ROUTES_QUOTA } from '../../core/features/readiness/checks/isolation.ts';
import { arn, type DeploymentTarget } from '../deployment-target.ts';
import { type Grant, listApplications, unique } from './grant.ts';
import type { OwnArns } from './muster.ts';
import { allowReadAlarms } from './traffic.ts';

const listIsolatedSubnets = (deployment: DeploymentTarget): readonly string[] =>
  unique(listApplications(deployment).flatMap(({ drill }) => drill?.isolate?.subnets ?? []));

/** The step `isolate` may run the stack's experiments. No function may create or change a template. */
export function allowRunExperiments(deployment: DeploymentTarget, own: OwnArns): readonly Grant[] {
  if (own.experimentTemplateArns === undefined) return [];
  const experiments = arn('fis', deployment.region, 'experiment/*');
  const pattern = 'FIS names an experiment when it starts';
  return [
    {
      sid: 'StartExperiments',
      actions: ['fis:StartExperiment'],
      resources: [...own.experimentTemplateArns, experiments],
      pattern,
    },
    {
      sid: 'FollowExperiments',
      actions: ['fis:GetExperiment', 'fis:StopExperiment'],
      resources: [experiments],
      pattern,
    },
    {
      sid: 'FisServiceRole',
      actions: ['iam:CreateServiceLinkedRole'],
      resources: [arn('iam', '', 'role/aws-service-role/fis.amazonaws.com/AWSServiceRoleForFIS')],
      conditions: { StringEquals: { 'iam:AWSServiceName': 'fis.amazonaws.com' } },
    },
    ...allowReadAlarms(deployment),
  ];
}

export function allowIsolationCheck(deployment: DeploymentTarget): readonly Grant[] {
  if (listIsolatedSubnets(deployment).length === 0) return [];
  const quota = arn('servicequotas', deployment.region, `vpc/${ROUTES_QUOTA.QuotaCode}`);
  return [
    { sid: 'SeeRouteTables', actions: ['ec2:DescribeRouteTables'], resources: ['*'], pattern: 'it takes no resource' },
    { sid: 'SeeRoutesQuota', actions: ['servicequotas:GetServiceQuota'], resources: [quota] },
  ];
}

/**
 * The rights of FIS itself: the statements on route tables in the FIS user guide's "Cross-Region: Connectivity", for
 * the standby region and the configured subnets only. FIS tags what it creates.
 */
export function getExperimentGrants(deployment: DeploymentTarget): readonly Grant[] {
  const allow = (
    sid: string,
    actions: string,
    types: string,
    StringEquals?: Record<string, string | string[]>,
  ): Grant => ({
    sid,
    actions: actions.split(' ').map((action) => `ec2:${action}`),
    resources: types.split(' ').map((type) => (type === '*' ? type : arn('ec2', deployment.region, type))),
    ...(StringEquals && { conditions: { StringEquals } }),
    ...(types.includes('*') && { pattern: 'FIS finds or creates these when the experiment starts' }),
  });
  const created = 'route-table/* network-interface/* prefix-list/*';
  const create = 'CreateRouteTable CreateNetworkInterface CreateManagedPrefixList';
  const change = 'CreateRoute DisassociateRouteTable ModifyVpcEndpoint ModifyManagedPrefixList';
  const associate = 'AssociateRouteTable ReplaceRouteTableAssociation';
  const described = 'NetworkInterfaces Vpcs VpcPeeringConnections ManagedPrefixLists Subnets RouteTables VpcEndpoints';
  const tagged = { 'aws:RequestTag/managedByFIS': 'true' };
  const subnets = listIsolatedSubnets(deployment).map((id) => `subnet/${id}`);
  return [
    allow('Create', create, created, tagged),
    allow('Tag', 'CreateTags', created, { ...tagged, 'ec2:CreateAction': create.split(' ') }),
    allow('ChangeOwn', `${change} ${create.replaceAll('Create', 'Delete')}`, created, {
      'aws:ResourceTag/managedByFIS': 'true',
    }),
    allow(
      'UseNetwork',
      'CreateRouteTable CreateNetworkInterface ModifyVpcEndpoint',
      'vpc/* security-group/* vpc-endpoint/*',
    ),
    allow('UseRoutes', `${associate} GetManagedPrefixListEntries`, 'route-table/* prefix-list/*'),
    allow('UseSubnets', `${associate} DisassociateRouteTable CreateNetworkInterface`, subnets.join(' ')),
    allow('See', described.replace(/\w+/g, 'Describe$&'), '*', { 'aws:RequestedRegion': deployment.region }),
  ];
}
