import { type DeploymentTarget, getFunctionArn } from '../deployment-target.ts';
import type { Grant } from './grant.ts';

/**
 * The least rights that a user of the command line needs: to find the URL, and to call it. The conditions forbid a call
 * of the function that bypasses its URL (Lambda developer guide, "Control access to Lambda function URLs").
 */
export function allowUseCommandLine(deployment: DeploymentTarget): readonly Grant[] {
  const resources = [getFunctionArn(deployment, 'api')];
  return [
    { sid: 'FindUrl', actions: ['lambda:GetFunctionUrlConfig'], resources },
    {
      sid: 'CallUrl',
      actions: ['lambda:InvokeFunctionUrl'],
      resources,
      conditions: { StringEquals: { 'lambda:FunctionUrlAuthType': 'AWS_IAM' } },
    },
    {
      sid: 'InvokeByUrl',
      actions: ['lambda:InvokeFunction'],
      resources,
      conditions: { Bool: { 'lambda:InvokedViaFunctionUrl': 'true' } },
    },
  ];
}

/** The command line's rights in a region without function URLs. It reads the API's URL from the function's environment. */
export const allowUseCommandLineGateway = (deployment: DeploymentTarget, routeArn: string): readonly Grant[] => [
  { sid: 'FindUrl', actions: ['lambda:GetFunctionConfiguration'], resources: [getFunctionArn(deployment, 'api')] },
  { sid: 'CallUrl', actions: ['execute-api:Invoke'], resources: [routeArn] },
];
