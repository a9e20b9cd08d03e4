import type { ApplicationConfig } from '../base/config/schema.ts';
import { KIND_TRAITS } from '../base/kinds.ts';
import { getMode } from '../base/mode.ts';
import { isAdjustmentDue } from '../operation/adjustment-due.ts';
import { hasReachedGoal } from '../operation/goal-state.ts';
import { findFenceHolder, findIntentHolder, isStandingPromote, isSuccessfulMove } from '../operation/intent.ts';
import type { Operation } from '../operation/operation.ts';
import { findReturnToBothRegions, findStandingTakeOut } from '../operation/rotation.ts';
import { planRollback } from '../operation/undo.ts';
import { isWithheldByMode } from '../operation/withheld.ts';
import { isWorkerService } from '../plan/capacity/capacity-calls.ts';
import { isMoveFromHome } from '../plan/plan.ts';
import { getApprovedAppOr } from '../plan/terms.ts';
import { findDueHomeRestore, findDueRollback } from '../reconciler/due.ts';
import { findBake } from '../slack/bake.ts';

/** An operation whose work Muster could not keep up or finish under the mode of a new muster.yaml. */
export interface AbandonedOperation {
  readonly operation: Operation;
  /** The state of the application, what the mode would cause, and what to do first. */
  readonly why: string;
}

interface OpenWork {
  readonly state: string;
  readonly duty: string;
  readonly advice: string;
}

/**
 * Returns the operations that a deployment of `newApp` would abandon, except those that people have already agreed to
 * abandon. Only the ledger is consulted, because a manual move leaves Muster no work to finish. Pure.
 */
export function listAbandonedOperations(
  newestFirst: readonly Operation[],
  newApp: ApplicationConfig,
  now_ms: number,
): readonly AbandonedOperation[] {
  return newestFirst.flatMap((operation) => {
    if (!isWithheldByMode(operation, newApp) || operation.home.isAbandoned) return [];
    const work = findLastingWork(operation, newestFirst) ?? findWorkToUndo(operation, newestFirst, newApp, now_ms);
    if (work === undefined) return [];
    const why = `${operation.application} ${work.state}. With mode: ${getMode(newApp)}, Muster could not ${work.duty}. ${work.advice}.`;
    return { operation, why };
  });
}

function findLastingWork(operation: Operation, newestFirst: readonly Operation[]): OpenWork | undefined {
  const { application, ended, plan } = operation;
  if (ended === undefined)
    return {
      state: `has a running ${plan.kind}`,
      duty: 'finish it, roll it back or keep a fence',
      advice: `Wait until it has ended (/dr status ${application})`,
    };
  const failBack = `Fail back first (/dr failback ${application})`;
  if (operation === findFenceHolder(newestFirst)) {
    const duty = `keep ${plan.from} stopped, and both regions could write`;
    return isMoveFromHome(plan)
      ? { state: 'is away, and its home is fenced', duty, advice: failBack }
      : {
          state: 'has a fenced standby',
          duty,
          advice: `Replace its database in ${plan.from} first (/dr reprotect ${application} says how)`,
        };
  }
  if (operation === findIntentHolder(newestFirst) && hasLeftUsersAway(operation))
    return { state: 'is away', duty: 'bring it home', advice: failBack };
  if (operation !== findStandingTakeOut(newestFirst)) return undefined;
  return { state: 'has its standby taken out', duty: 'put it back', advice: `Type /dr put-back ${application} first` };
}

const hasLeftUsersAway = (move: Operation): boolean =>
  isMoveFromHome(move.plan)
    ? isStandingPromote(move)
    : !isSuccessfulMove(move) && !hasReachedGoal(move, 'switch-traffic');

function findWorkToUndo(
  operation: Operation,
  newestFirst: readonly Operation[],
  app: ApplicationConfig,
  now_ms: number,
): OpenWork | undefined {
  const state = `has changes of its ${operation.plan.kind} left to undo`;
  if (hasOpenRollback(operation, newestFirst, app, now_ms) || operation === findDueHomeRestore(newestFirst, now_ms))
    return { state, duty: 'undo them', advice: 'Wait until the thread of that operation says that they are undone' };
  const bakeEnd_ms = findOpenBakeEnd_ms(operation, newestFirst, app);
  if (bakeEnd_ms === undefined || !isAdjustmentDue(Math.min(bakeEnd_ms, now_ms), undefined, now_ms)) return undefined;
  const time = new Date(bakeEnd_ms).toISOString().slice(0, 16).replace('T', ' ');
  return { state, duty: 'restore the idle capacity', advice: `Wait until it has done so, from ${time} UTC on` };
}

function hasOpenRollback(
  operation: Operation,
  newestFirst: readonly Operation[],
  app: ApplicationConfig,
  now_ms: number,
): boolean {
  const approvedApp = getApprovedAppOr(app, operation);
  const isUnrestored = (candidate: Operation): boolean =>
    candidate.rollback?.left.length !== 0 && planRollback(candidate, getApprovedAppOr(app, candidate)).length > 0;
  if (KIND_TRAITS[operation.plan.kind].changeOutcome === 'rolled-back') return isUnrestored(operation);
  // A rollback that is only delayed is still open. The reconciler rolls back one operation at a time and keeps a
  // pre-warm for a while, so ignore other rollbacks, and also test the time when the pre-warm expires.
  const withoutOtherRollbacks = newestFirst.filter((candidate) => candidate === operation || !isUnrestored(candidate));
  return [now_ms, now_ms + approvedApp.prewarmKept_minutes * 60_000].some(
    (at_ms) => findDueRollback(withoutOtherRollbacks, app, at_ms) === operation,
  );
}

/**
 * Returns when the operation's `bake_minutes` end. Undefined if they do not apply, or if the extra capacity is already
 * removed.
 */
function findOpenBakeEnd_ms(
  operation: Operation,
  newestFirst: readonly Operation[],
  app: ApplicationConfig,
): number | undefined {
  if (app.services.length === 0 && app.listener === undefined) return undefined;
  const bake = findBake(newestFirst, app);
  if (bake?.operation === operation && operation.home.scaledIn?.left.length !== 0) return Date.parse(bake.endsAt);
  const sharedBake = findReturnToBothRegions(newestFirst, app);
  const areMinimumsIdle =
    app.services.every(isWorkerService) || operation.notes.some(({ note }) => note.kind === 'idle-minimums-set');
  return sharedBake?.operation === operation && !areMinimumsIdle ? sharedBake.bakeEnd_ms : undefined;
}
