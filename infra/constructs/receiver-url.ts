import { Alias, CfnPermission, CfnUrl, type IVersion, type Function as LambdaFunction } from 'aws-cdk-lib/aws-lambda';
import type { Construct } from 'constructs';
import { usesApiGateway } from '../../core/base/endpoint-gateway.ts';
import { getDeployedFunctionName } from '../../core/base/names.ts';
import type { DeploymentTarget } from '../deployment-target.ts';
import type { Alarms } from './alarms.ts';
import { CALLER_LIMIT, Gateway } from './gateway.ts';

interface EntranceProps {
  readonly deployment: DeploymentTarget;
  readonly alarms: Alarms;
  /** The function's name, without the prefix. */
  readonly name: string;
  readonly lambda: LambdaFunction;
}

/**
 * Creates the URL that Slack posts to. Slack cannot sign AWS requests, so the URL is public, and the receiver verifies
 * Slack's own signature.
 */
export function addSlackReceiverUrl(scope: Construct, props: EntranceProps, shouldKeepWarm: boolean): string {
  const alias = shouldKeepWarm
    ? new Alias(scope, 'ReceiverWarm', {
        aliasName: 'warm',
        version: props.lambda.currentVersion as IVersion,
        provisionedConcurrentExecutions: 1,
      })
    : undefined;
  return addEntrance(scope, 'Receiver', props, alias);
}

/** Returns a public URL of the kind that `deployment.entrance` names. The function gets every request, and checks its signature. */
export function addEntrance(
  scope: Construct,
  id: string,
  { deployment, alarms, name, lambda }: EntranceProps,
  alias?: Alias,
): string {
  if (!usesApiGateway(deployment.scopedConfig)) return addPublicUrl(scope, id, lambda, alias);
  const gateway = new Gateway(scope, `${id}Gateway`, getDeployedFunctionName(name), CALLER_LIMIT);
  gateway.addRoute(scope, `${id}Route`, { routeKey: '$default', lambda, alias, authorizationType: 'NONE' });
  alarms.add({
    kind: 'throttles',
    subject: `${name}-gateway`,
    description: `The API of ${name} gets over half of the ${CALLER_LIMIT.requests_perS} requests a second that it takes, as in a flood.`,
    metric: gateway.createMetric('Count', 1),
    threshold: (CALLER_LIMIT.requests_perS * 60) / 2,
  });
  return gateway.url;
}

/**
 * Adds a public function URL with the two permissions it needs (Lambda developer guide, "Control access to function
 * URLs").
 */
export function addPublicUrl(scope: Construct, id: string, lambda: LambdaFunction, alias?: Alias): string {
  const url = new CfnUrl(scope, `${id}Url`, {
    targetFunctionArn: lambda.functionArn,
    authType: 'NONE',
    ...(alias === undefined ? {} : { qualifier: alias.aliasName }),
  });
  if (alias !== undefined) url.node.addDependency(alias);
  const targetArn = alias?.functionArn ?? lambda.functionArn;
  new CfnPermission(scope, `${id}UrlPermission`, {
    action: 'lambda:InvokeFunctionUrl',
    functionName: targetArn,
    principal: '*',
    functionUrlAuthType: 'NONE',
  });
  new CfnPermission(scope, `${id}InvokePermission`, {
    action: 'lambda:InvokeFunction',
    functionName: targetArn,
    principal: '*',
    // Without this condition, any AWS account could invoke the function without its URL.
    invokedViaFunctionUrl: true,
  });
  return url.attrFunctionUrl;
}
