import { formatNoReturnCause } from '../../engine/format/acts.ts';
import type { Operation } from '../../engine/operation.ts';

/** The value of `-c deployDuringOperation=` that leaves out the check (infra/constructs/deploy-check.ts). */
export const SKIP_DEPLOY_CHECK = 'unchecked';

export type DeployDecision =
  /** `overriddenOperations` are running operations that a person named, so that the deploy may go on. */
  | { readonly isAllowed: true; readonly overriddenOperations: readonly Operation[] }
  | { readonly isAllowed: false; readonly why: string };

/**
 * Decides whether Muster may be deployed now. A deploy during an operation would change its functions, permissions and
 * configuration. A person who must deploy names each running operation. This does not include operations that have
 * started since. Pure.
 */
export function decideDeploy(running: readonly Operation[], overriddenIdsText: string): DeployDecision {
  const overriddenIds = overriddenIdsText.split(',').map((word) => word.trim());
  const blocking = running.filter(({ id }) => !overriddenIds.includes(id));
  return blocking.length === 0
    ? { isAllowed: true, overriddenOperations: running }
    : { isAllowed: false, why: formatDeployBlocked(running) };
}

function formatDeployBlocked(running: readonly Operation[]): string {
  const [firstOperation] = running;
  const runningText = running.map(formatRunningOperation).join('; ');
  const ids = running.map(({ id }) => id).join(',');
  return `Nothing was deployed: ${runningText}. A deployment would change functions and rights under it. Wait until it has ended (/dr status ${firstOperation?.application}), then deploy again. In an emergency: cdk deploy -c deployDuringOperation=${ids}`;
}

/** Returns an operation in words: since when it runs, and whether it can still be stopped. */
export function formatRunningOperation({ id, request: { requestedAt, draftedAt }, noReturn }: Operation): string {
  const noReturnNote = noReturn === undefined ? '' : `, past the point of no return (${formatNoReturnCause(noReturn)})`;
  return `${id} is running since ${(requestedAt ?? draftedAt).slice(11, 16)} UTC${noReturnNote}`;
}

export const formatDeployCheckFailure = (why: string): string =>
  `Nothing was deployed: Muster could not see whether an operation is running (${why}). Deploy again in a minute. If it stays so, look at /dr status yourself; when none is running, or in an emergency: cdk deploy -c deployDuringOperation=${SKIP_DEPLOY_CHECK}`;
