import type { Side } from '../../core/base/side.ts';
import type { AppRegions } from '../../core/data/database-rules.ts';
import { buildArn } from '../deployment-target.ts';
import { type Grant, grantIfAnyResource, unique } from './grant.ts';

/**
 * RDS uses a customer key with the caller's rights, to create a cluster and to copy a snapshot (Aurora User Guide, "AWS
 * KMS key management").
 */
export function allowUseDatabaseKmsKeys(apps: readonly AppRegions[], sides: readonly Side[]): readonly Grant[] {
  const regions = unique(apps.flatMap((app) => sides.map((side) => app[side])));
  return grantIfAnyResource({
    sid: 'UseKeys',
    actions: ['kms:CreateGrant', 'kms:DescribeKey'],
    resources: regions.map((region) => buildArn('kms', region, 'key/*')),
    conditions: { StringEquals: { 'kms:ViaService': regions.map((region) => `rds.${region}.amazonaws.com`) } },
    wildcardReason: 'muster.yaml does not name the database’s key; it is used through RDS alone',
  });
}
