import { Stack, type StackProps } from 'aws-cdk-lib';
import { futureFlagDefault } from 'aws-cdk-lib/cx-api';
import type { Construct } from 'constructs';
import { shortenTemplateIfTooLong } from '../limits.ts';

/**
 * A stack with the same template in every CDK app. A team's own app may have switched on feature flags of CDK, which change
 * policies and logical ids: here each is as it was for every earlier deployment.
 */
export class MusterBaseStack extends Stack {
  constructor(scope: Construct, id: string, props: StackProps) {
    // CloudFormation takes 1 MB, and a template is a third smaller without its white space.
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
