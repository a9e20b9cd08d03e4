import type { Asked } from '../../simulator/aws/policy-evaluator.ts';
import { arn, ask, type Input, type Rights, text } from './asked.ts';

const dbInstance = (input: Input, region: string): string =>
  arn('rds', region, `db:${text(input['DBInstanceIdentifier']) || '*'}`);
const dbSnapshot = (input: Input, region: string): string =>
  arn('rds', region, `snapshot:${text(input['DBSnapshotIdentifier'])}`);
/** Tags are asked with the keys that the request sets; nothing is asked of a request without. */
export const tagging = (input: Input, resource: string): readonly Asked[] => {
  const tags = Array.isArray(input['Tags']) ? (input['Tags'] as { Key?: unknown }[]) : [];
  if (tags.length === 0) return [];
  return [ask('rds:AddTagsToResource', resource, { 'aws:TagKeys': tags.map(({ Key }) => text(Key)) })];
};
/** The further rights that RDS requires of the caller: for the role that it hands on, and for the key that RDS will use. */
export const handedOn = (input: Input, region: string): readonly Asked[] => {
  const role = input['MonitoringRoleArn'];
  const key = input['KmsKeyId'];
  const viaRds = { 'kms:ViaService': `rds.${region}.amazonaws.com` };
  return [
    ...(role === undefined
      ? []
      : [ask('iam:PassRole', text(role), { 'iam:PassedToService': 'monitoring.rds.amazonaws.com' })]),
    ...(key === undefined
      ? []
      : ['kms:CreateGrant', 'kms:DescribeKey'].map((action) => ask(action, text(key), viaRds))),
  ];
};

/** What calls about DB instances and read replicas need. */
export const INSTANCE_RIGHTS: Readonly<Record<string, Rights>> = {
  // With a filter, IAM is asked about all of them.
  'rds:DescribeDBInstances': (input, { region }) => [ask('rds:DescribeDBInstances', dbInstance(input, region))],
  'rds:PromoteReadReplica': (input, { region }) => [ask('rds:PromoteReadReplica', dbInstance(input, region))],
  'rds:RemoveTagsFromResource': (input) => [
    ask('rds:RemoveTagsFromResource', text(input['ResourceName']), { 'aws:TagKeys': input['TagKeys'] as string[] }),
  ],
  'rds:ModifyDBInstance': (input, { region }) => [
    ask('rds:ModifyDBInstance', dbInstance(input, region)),
    ...('DBParameterGroupName' in input
      ? [ask('rds:ModifyDBInstance', arn('rds', region, `pg:${text(input['DBParameterGroupName'])}`))]
      : []),
  ],
  'rds:RebootDBInstance': (input, { region }) => [ask('rds:RebootDBInstance', dbInstance(input, region))],
  'rds:RegisterDBProxyTargets': (input, { region }) =>
    ['target-group:prx-tg-0', ...[input['DBInstanceIdentifiers'] ?? []].flat().map((id) => `db:${text(id)}`)].map(
      (part) => ask('rds:RegisterDBProxyTargets', arn('rds', region, part)),
    ),
  'rds:DescribeAccountAttributes': () => [ask('rds:DescribeAccountAttributes', '*')],
  'rds:DescribeOptionGroups': (input, { region }) => [
    ask('rds:DescribeOptionGroups', arn('rds', region, `og:${text(input['OptionGroupName'])}`)),
  ],
  'rds:DescribeDBSnapshots': (input, { region }) => [ask('rds:DescribeDBSnapshots', dbSnapshot(input, region))],
  'rds:CreateDBSnapshot': (input, { region }) => [
    ask('rds:CreateDBSnapshot', dbInstance(input, region)),
    ask('rds:CreateDBSnapshot', dbSnapshot(input, region)),
    ...tagging(input, dbSnapshot(input, region)),
  ],
  'rds:CreateDBInstanceReadReplica': (input, { region }) => {
    const groups = [
      `subgrp:${text(input['DBSubnetGroupName']) || 'default'}`,
      `pg:${text(input['DBParameterGroupName']) || 'default.engine'}`,
      `og:${text(input['OptionGroupName']) || 'default:engine'}`,
    ].map((group) => arn('rds', region, group));
    const resources = [dbInstance(input, region), text(input['SourceDBInstanceIdentifier']), ...groups];
    return [
      ...resources.map((resource) => ask('rds:CreateDBInstanceReadReplica', resource)),
      ...tagging(input, dbInstance(input, region)),
      ...handedOn(input, region),
    ];
  },
};
