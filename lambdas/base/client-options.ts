import type { AccountConfig } from '../../core/base/access.ts';
import { type CallingFunction, type Credentials, getOrRenewCredentials } from './account-credentials.ts';
import {
  type ClientOptions,
  createBestEffortRetry,
  createClientConfig,
  type RetryPolicy,
  STANDARD_RETRY,
} from './clients.ts';
import { readEnvironment } from './environment.ts';

interface HasAccount {
  readonly account?: AccountConfig | undefined;
}

/** Returns the options that every client for an application's resources needs: the retry policy and the account. */
export const getClientOptions = ({ account }: HasAccount, retryPolicy: RetryPolicy): ClientOptions => ({
  ...retryPolicy,
  account:
    account === undefined
      ? undefined
      : { id: account.id, getCredentials: () => getAccountCredentials(account, retryPolicy) },
});

/** Returns the settings of a call that gets one try. */
export const getBestEffortOptions = (app: HasAccount, timeout_ms: number): ClientOptions =>
  getClientOptions(app, createBestEffortRetry(timeout_ms));

/**
 * Assumes the role in an application's account now, so that later calls do not wait for it. Throws if STS refuses or
 * does not answer.
 */
export async function preloadAccountCredentials({ account }: HasAccount): Promise<void> {
  if (account !== undefined) await getAccountCredentials(account, STANDARD_RETRY);
}

/** STS normally answers at once. Waiting for it must not use up the function's own time limit. */
const STS_RETRY: RetryPolicy = { timeout_ms: 5_000, attempts: 3, isBestEffort: false };

/** Returns credentials for one call. A best-effort call waits for them no longer than for its answer. */
function getAccountCredentials(
  account: AccountConfig,
  { isBestEffort, timeout_ms }: RetryPolicy,
): Promise<Credentials> {
  const caller = getCallingFunction();
  const limit_ms = isBestEffort ? timeout_ms : STS_RETRY.timeout_ms * STS_RETRY.attempts + 3_000;
  return getOrRenewCredentials(account, caller, createClientConfig(caller.region, STS_RETRY), limit_ms);
}

/**
 * Returns this Lambda function's identity from its environment. It is not a parameter, because a caller that forgot to
 * pass it would fail only for an application in another account.
 */
function getCallingFunction(): CallingFunction {
  const { region, stateMachineArnPrefix } = readEnvironment();
  const [, partition = 'aws'] = stateMachineArnPrefix.split(':');
  const functionName = process.env['AWS_LAMBDA_FUNCTION_NAME'] ?? '';
  return { functionName, region, partition, rolePath: process.env['MUSTER_ROLE_PATH'] };
}
