import type { ApplicationConfig } from '../base/config/schema.ts';
import { findFenceHolder, findIntentHolder, isStandingPromote } from '../operation/intent.ts';
import type { Operation } from '../operation/operation.ts';
import { findStandingTakeOut } from '../operation/rotation.ts';
import { getApprovedAppOr } from '../plan/terms.ts';

/** An ended operation whose result, such as a fence, Muster still enforces, but would forget under a new muster.yaml. */
export interface DroppedOperation {
  readonly id: string;
  /** What the new file changes, what that would cause, and what to do first. */
  readonly why: string;
  /** When the override is right, and what people take over with it. By default, the old services must be shut down. */
  readonly overrideAdvice?: string;
}

/**
 * Returns the operation that a deployment would drop, or undefined if there is none. The ledger knows an application only by its
 * name. `newApp` is what the new muster.yaml has under that name. Pure.
 */
export function findDroppedOperation(
  newestFirst: readonly Operation[],
  newApp: ApplicationConfig | undefined,
): DroppedOperation | undefined {
  const fenceHolder = findFenceHolder(newestFirst);
  if (newApp !== undefined) return fenceHolder && findMisdirectedFence(fenceHolder, newApp);
  const move = findIntentHolder(newestFirst);
  if (move !== undefined && isStandingPromote(move)) {
    const { from, to } = move.plan;
    const harm = fenceHolder === undefined ? 'forget that move' : `stop fencing ${from}, and both regions could write`;
    return describeLostName(move, `which has moved to ${to}. Muster would ${harm}`, 'failback');
  }
  if (fenceHolder !== undefined) {
    const state = `whose region ${fenceHolder.plan.from} is fenced. Muster would stop fencing it, and both regions could write`;
    return describeLostName(fenceHolder, state, 'reprotect');
  }
  const takeOut = findStandingTakeOut(newestFirst);
  return takeOut && describeLostName(takeOut, 'whose standby is taken out. Muster would forget that', 'put-back');
}

const describeLostName = ({ id, application }: Operation, state: string, command: string): DroppedOperation => ({
  id,
  why: `muster.yaml no longer has ${application}, ${state}. Keep the name until /dr ${command} ${application} is done.`,
});

/**
 * Detects a change of home region or account during a fence. The fence stops the services in the current muster.yaml,
 * so it would miss those in the former region or account.
 */
function findMisdirectedFence(fenceHolder: Operation, newApp: ApplicationConfig): DroppedOperation | undefined {
  const { id, application, plan } = fenceHolder;
  const fencedApp = getApprovedAppOr(newApp, fenceHolder);
  const isSameAccount = fencedApp.account?.id === newApp.account?.id;
  if (isSameAccount && (fencedApp.home === newApp.home || plan.from !== fencedApp.home)) return undefined;
  return {
    id,
    why: `muster.yaml changes the ${isSameAccount ? 'home' : 'account'} of ${application} while ${plan.from} is fenced. The fence would miss the old services, and both regions could write. Keep the old value until the fence has ended (/dr status ${application}).`,
    ...(isSameAccount && {
      overrideAdvice: `To replace home, follow docs/guides/long-stay.md#b-replace-home. If ${plan.from} returns, Muster cannot stop it. Pass this value until the failback`,
    }),
  };
}
