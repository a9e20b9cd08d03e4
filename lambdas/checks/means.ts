import { IAMClient, SimulatePrincipalPolicyCommand } from '@aws-sdk/client-iam';
import { InvokeCommand, LambdaClient } from '@aws-sdk/client-lambda';
import { GetHealthCheckCommand, GetHealthCheckStatusCommand, Route53Client } from '@aws-sdk/client-route-53';
import { DescribeStateMachineCommand, SFNClient } from '@aws-sdk/client-sfn';
import type { Means } from '../../core/checks/check.ts';
import { askFlag } from '../aws/ask-flag.ts';
import type { Environment } from '../base/environment.ts';
import { toSdkCall } from './sender.ts';

/** The JSON of infra/promote-rights.ts. A deployment puts it into the bundle, beside the configuration. */
declare const MUSTER_RIGHTS: string;

/**
 * The calls that check Muster's own deployment. A drill makes them too, so they are separate from the other checks'
 * calls to keep the steps' bundle small.
 */
export const MEANS_CALLS = {
  'iam:SimulatePrincipalPolicy': toSdkCall(IAMClient, SimulatePrincipalPolicyCommand),
  'lambda:InvokeFunction': toSdkCall(LambdaClient, InvokeCommand),
  'route53:GetHealthCheck': toSdkCall(Route53Client, GetHealthCheckCommand),
  'route53:GetHealthCheckStatus': toSdkCall(Route53Client, GetHealthCheckStatusCommand),
  'states:DescribeStateMachine': toSdkCall(SFNClient, DescribeStateMachineCommand),
} as const;

/** Describes the deployment that this function belongs to. */
export function describeMeans({ stateMachineArnPrefix }: Environment, askedBy: Means['askedBy']): Means {
  const [, partition = '', , , account = ''] = stateMachineArnPrefix.split(':');
  return { askedBy, partition, account, askFlag, rights: JSON.parse(MUSTER_RIGHTS) };
}
