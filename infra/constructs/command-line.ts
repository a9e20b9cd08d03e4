import { CfnOutput } from 'aws-cdk-lib';
import { CfnUrl, type Function as LambdaFunction } from 'aws-cdk-lib/aws-lambda';
import type { Construct } from 'constructs';
import { type DeploymentTarget, getCommandLinePolicyName } from '../deployment-target.ts';
import { allowUseCommandLine } from '../grants/command-line.ts';
import { createManagedPolicy } from './policy.ts';

/**
 * Creates the function URL that the command line calls, and the policy for its users.
 *
 * The URL has no resource policy. Only principals of this account can call it, and only if their own policies allow it
 * (Lambda developer guide, "Control access to Lambda function URLs").
 */
export function addCommandLineUrl(scope: Construct, deployment: DeploymentTarget, apiFunction: LambdaFunction): void {
  const url = new CfnUrl(scope, 'ApiUrl', { targetFunctionArn: apiFunction.functionArn, authType: 'AWS_IAM' });
  new CfnOutput(scope, 'CommandLineUrl', {
    value: url.attrFunctionUrl,
    description: 'npx muster status and the like find it by themselves',
  });
  const policy = createManagedPolicy(
    scope,
    'CommandLinePolicy',
    getCommandLinePolicyName(deployment),
    allowUseCommandLine(deployment),
  );
  new CfnOutput(scope, 'CommandLinePolicyArn', {
    value: policy.managedPolicyArn,
    description: 'Attach it to the roles or users of the people in muster.yaml',
  });
}
