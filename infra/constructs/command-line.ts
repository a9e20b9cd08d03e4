import { CfnOutput } from 'aws-cdk-lib';
import { CfnUrl, type Function as LambdaFunction } from 'aws-cdk-lib/aws-lambda';
import type { Construct } from 'constructs';
import { hasFunctionUrls } from '../../core/base/config/regions.ts';
import { usesApiGateway } from '../../core/base/endpoint-gateway.ts';
import { NAME_PREFIX } from '../../core/base/names.ts';
import { type DeploymentTarget, getCommandLinePolicyName } from '../deployment-target.ts';
import { allowUseCommandLine, allowUseCommandLineGateway } from '../grants/command-line.ts';
import { CALLER_LIMIT, Gateway } from './gateway.ts';
import { createManagedPolicy } from './policy.ts';

/**
 * Creates the function URL that the command line calls, and the policy for its users.
 *
 * The URL has no resource policy. Only principals of this account can call it, and only if their own policies allow it
 * (Lambda developer guide, "Control access to Lambda function URLs"). In a region without function URLs, an HTTP API with IAM
 * authorisation takes its place.
 */
export function addCommandLineUrl(scope: Construct, deployment: DeploymentTarget, apiFunction: LambdaFunction): void {
  const gateway =
    hasFunctionUrls(deployment.region) || !usesApiGateway(deployment.scopedConfig)
      ? undefined
      : new Gateway(scope, 'ApiGateway', `${NAME_PREFIX}-api`, CALLER_LIMIT);
  gateway?.addRoute(scope, 'ApiRoute', { routeKey: 'POST /', lambda: apiFunction, authorizationType: 'AWS_IAM' });
  const url =
    gateway?.url ??
    new CfnUrl(scope, 'ApiUrl', { targetFunctionArn: apiFunction.functionArn, authType: 'AWS_IAM' }).attrFunctionUrl;
  new CfnOutput(scope, 'CommandLineUrl', {
    value: url,
    description: 'npx --no-install muster status and the like find it by themselves',
  });
  const policy = createManagedPolicy(
    scope,
    'CommandLinePolicy',
    getCommandLinePolicyName(deployment),
    gateway === undefined
      ? allowUseCommandLine(deployment)
      : allowUseCommandLineGateway(deployment, gateway.formatRouteArn('$default/POST/')),
  );
  new CfnOutput(scope, 'CommandLinePolicyArn', {
    value: policy.managedPolicyArn,
    description: 'Attach it to the roles or users of the people in muster.yaml',
  });
}
