import { Alias, CfnPermission, CfnUrl, type IVersion, type Function as LambdaFunction } from 'aws-cdk-lib/aws-lambda';
import type { Construct } from 'constructs';

/**
 * Creates the URL that Slack posts to. Slack cannot sign AWS requests, so the URL is public, and the receiver verifies
 * Slack's own signature. A URL needs both permissions (Lambda developer guide, "Control access to function URLs").
 */
export function addSlackReceiverUrl(scope: Construct, receiver: LambdaFunction, shouldKeepWarm: boolean): string {
  const alias = shouldKeepWarm
    ? new Alias(scope, 'ReceiverWarm', {
        aliasName: 'warm',
        version: receiver.currentVersion as IVersion,
        provisionedConcurrentExecutions: 1,
      })
    : undefined;
  return addPublicUrl(scope, 'Receiver', receiver, alias);
}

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
