import { Stack, type StackProps } from 'aws-cdk-lib';
import { futureFlagDefault } from 'aws-cdk-lib/cx-api';
import type { Construct } from 'constructs';
import { shortenTemplateIfTooLong } from '../limits.ts';

/**
 * A stack that synthesizes the same template in every CDK app. It resets CDK's feature flags to their defaults, because
 * the flags of a team's own app would change the policies and logical ids of deployed stacks.
 */
export class MusterBaseStack extends Stack {
  constructor(scope: Construct, id: string, props: StackProps) {
    // Omit indentation, which makes a template a third smaller. CloudFormation's limit is 1 MB.
    super(scope, id, { suppressTemplateIndentation: true, analyticsReporting: false, ...props });
    for (const [flag, value] of Object.entries(this.node.getAllContext())) {
      if (flag.startsWith('@aws-cdk/') && typeof value === 'boolean')
        this.node.setContext(flag, futureFlagDefault(flag));
    }
  }

  protected override _toCloudFormation(): object {
    return shortenTemplateIfTooLong(super._toCloudFormation());
  }
}
