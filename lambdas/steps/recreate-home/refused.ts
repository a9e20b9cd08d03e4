import { formatRepeatCommand } from '../../../core/plan/requests.ts';
import { type AwsCallFailure, toFailureCause } from '../../base/errors.ts';
import { isRetryableRefusal } from '../../base/retryable.ts';
import type { RebuildCall } from '../../data/database-client.ts';
import type { RefusalHandling, StepContext } from '../../runner/step.ts';

/** How long RDS may take to list a cluster that it has begun to create. */
const LISTING_DELAY_MS = 300_000;

const RETRY: RefusalHandling = { do: 'retry', note: { kind: 'recreation-waits' } };

/**
 * Retries a creation that RDS does not list yet, and explains a refused name. The Aurora User Guide ("Configuration
 * requirements of an Amazon Aurora global database") demands different cluster names, but gives no error code.
 */
export function handleCreationRefusal(
  { act }: Pick<RebuildCall, 'act'>,
  failure: AwsCallFailure,
  {
    configuredApp,
    now_ms,
    operation: { plan },
    state,
  }: Pick<StepContext, 'configuredApp' | 'now_ms' | 'operation' | 'state'>,
): RefusalHandling | undefined {
  if (isRetryableRefusal(failure)) return RETRY;

  const { code } = toFailureCause(failure);
  const isTaken = code.includes('AlreadyExists');
  if (act.kind !== 'create-cluster' || act.cluster !== act.source) return isTaken ? RETRY : undefined;

  const firstTry = state?.acts.find((one) => one.act.kind === act.kind);
  if (isTaken && firstTry !== undefined && now_ms - Date.parse(firstTry.at) < LISTING_DELAY_MS) return RETRY;
  if (!isTaken && !code.startsWith('InvalidParameter')) return undefined;

  const why = [
    `AWS refuses to create ${act.cluster} in ${configuredApp.home}, perhaps because the writer has that name`,
    `Never delete the one in ${configuredApp.standby}`,
    `If the name is the cause, abort, give database.home a new name, add '${act.cluster}-*' to database.homeInstances, deploy, and type ${formatRepeatCommand(plan)}`,
    `AWS says: ${failure.text}`,
  ].join('. ');
  return { do: 'pause', why, surelyHadNoEffect: false };
}
