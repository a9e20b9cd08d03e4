import { AspectPriority, Aspects, CfnResource, type Stack } from 'aws-cdk-lib';
import type { IConstruct } from 'constructs';
import type { Config } from '../core/base/config/schema.ts';

/** Gives every role of a stack its boundary and its path, and every managed policy that path. */
export function applyRoleRules(stack: Stack, { permissionsBoundary, rolePath = '/' }: Config['deployment']): void {
  const visit = (node: IConstruct): void => {
    if (!CfnResource.isCfnResource(node)) return;
    const isRole = node.cfnResourceType === 'AWS::IAM::Role';
    // A new Path replaces a role, so the default is never written.
    if (rolePath !== '/' && (isRole || node.cfnResourceType === 'AWS::IAM::ManagedPolicy'))
      node.addPropertyOverride('Path', rolePath);
    if (isRole && permissionsBoundary !== undefined)
      node.addPropertyOverride('PermissionsBoundary', {
        'Fn::Sub': `arn:\${AWS::Partition}:iam::\${AWS::AccountId}:policy/${permissionsBoundary}`,
      });
  };
  // After the boundary of a team's CDK app, so that muster.yaml means the same there as in `muster package`.
  if (permissionsBoundary !== undefined || rolePath !== '/')
    Aspects.of(stack).add({ visit }, { priority: AspectPriority.DEFAULT + 1 });
}
