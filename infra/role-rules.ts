import { AspectPriority, Aspects, CfnResource, type Stack } from 'aws-cdk-lib';
import type { IConstruct } from 'constructs';
import type { Config } from '../core/base/config/schema.ts';

/** Applies `permissionsBoundary` and `rolePath` to every role of a stack, and `rolePath` to every managed policy. */
export function applyRoleRules(stack: Stack, { permissionsBoundary, rolePath = '/' }: Config['deployment']): void {
  const visit = (node: IConstruct): void => {
    if (!CfnResource.isCfnResource(node)) return;
    const isRole = node.cfnResourceType === 'AWS::IAM::Role';
    // Never write the default path `/`, because adding a Path property makes CloudFormation replace the role.
    if (rolePath !== '/' && (isRole || node.cfnResourceType === 'AWS::IAM::ManagedPolicy'))
      node.addPropertyOverride('Path', rolePath);
    if (isRole && permissionsBoundary !== undefined)
      node.addPropertyOverride('PermissionsBoundary', {
        'Fn::Sub': `arn:\${AWS::Partition}:iam::\${AWS::AccountId}:policy/${permissionsBoundary}`,
      });
  };
  // Run after any boundary aspect of the team's own CDK app, so that muster.yaml wins, as it does in `muster package`.
  if (permissionsBoundary !== undefined || rolePath !== '/')
    Aspects.of(stack).add({ visit }, { priority: AspectPriority.DEFAULT + 1 });
}
