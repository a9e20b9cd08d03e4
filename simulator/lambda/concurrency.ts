/**
 * What Lambda refuses to reserve or provision. The rules are in the Developer Guide: "Configuring reserved concurrency",
 * "Configuring provisioned concurrency" and "Understanding Lambda function scaling".
 */
import { AwsError } from '../aws/service.ts';
import type { LambdaFunction } from './function.ts';
import type { FunctionOptions } from './spec.ts';

interface Account {
  readonly functions: readonly LambdaFunction[];
  readonly limit: number;
}

/** An account with a smaller limit keeps all of it unreserved (aws-samples/alarm-context-tool, issue 2). */
const MIN_UNRESERVED = 100;

const refusal = (message: string): AwsError =>
  new AwsError('InvalidParameterValueException', message, { Type: 'User' });

const sumProvisioned = ({ provisioned = {} }: FunctionOptions): number =>
  Object.values(provisioned).reduce((sum, count) => sum + count, 0);

/** Provisioned concurrency comes out of the function's reservation, or else out of the account's pool. */
const getClaim = (spec: FunctionOptions): number => spec.reservedConcurrency ?? sumProvisioned(spec);

function assertRoom(target: LambdaFunction, changed: FunctionOptions, account: Account, member: string): void {
  const growth = getClaim(changed) - getClaim(target.spec);
  const claimed = account.functions.reduce((sum, { spec }) => sum + getClaim(spec), 0);
  const minimum = Math.min(MIN_UNRESERVED, account.limit);
  if (growth <= 0 || account.limit - claimed - growth >= minimum) return;

  throw refusal(
    `Specified ${member} for function decreases account's UnreservedConcurrentExecution below its minimum value of [${minimum}].`,
  );
}

export function reserve(target: LambdaFunction, reservedConcurrency: number, account: Account): void {
  const provisioned = sumProvisioned(target.spec);
  // This wording is a guess.
  if (reservedConcurrency < provisioned)
    throw refusal(`ReservedConcurrentExecutions is below the function's provisioned concurrency [${provisioned}]`);
  assertRoom(target, { ...target.spec, reservedConcurrency }, account, 'ReservedConcurrentExecutions');

  target.reserve(reservedConcurrency);
}

export function provision(target: LambdaFunction, qualifier: string, count: number, account: Account): void {
  const provisioned = { ...target.spec.provisioned, [qualifier]: count };
  const changed = { ...target.spec, provisioned };

  if (qualifier === '$LATEST')
    throw refusal('Provisioned Concurrency Configs cannot be applied to unpublished function versions.');
  // hashicorp/terraform, issue 24957
  if (changed.weightedAliases?.includes(qualifier))
    throw refusal('Alias with weights can not be used with Provisioned Concurrency');
  if (sumProvisioned(changed) > getClaim(changed))
    throw refusal('Requested Provisioned Concurrency should not be greater than the reserved concurrency');
  assertRoom(target, changed, account, 'ConcurrentExecutions');

  target.annotate({ provisioned });
}
