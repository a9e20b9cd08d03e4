import { type Capacity, HOLD_MIN_CAPACITY_MINUTES } from '../aws/capacity.ts';
import { servesBoth } from '../base/config/serves.ts';
import { KIND_TRAITS } from '../base/kinds.ts';
import { isWorkerService } from '../plan/capacity/capacity-calls.ts';
import { isMoveFromHome } from '../plan/plan.ts';
import { getApprovedApp } from '../plan/terms.ts';
import { isAdjustmentDue } from './adjustment-due.ts';
import { findIntentHolder, getIntent, isSuccessfulMove } from './intent.ts';
import type { Operation } from './operation.ts';
import { getPreviousCapacity } from './undo.ts';

/** A service whose minimum Muster has temporarily raised to `heldMin`, and will lower to `minToRestore`. */
export interface HeldMinimum {
  readonly service: string;
  readonly heldMin: number;
  readonly minToRestore: number;
}

const listChanges = (operations: readonly Operation[]) =>
  operations.flatMap(({ steps }) =>
    [...steps.values()].flatMap(({ acts }) => acts.flatMap(({ change }) => change ?? [])),
  );

/**
 * Returns whether the operation never restored the service: an expired request that kept its pre-warm, or a drill that
 * a move ended. Either may have set a higher count than the move.
 */
const hasLeftRaise = ({ plan, ended, rollback }: Operation, service: string): boolean =>
  KIND_TRAITS[plan.kind].changeOutcome === 'rolled-back'
    ? ended?.outcome === 'aborted' && !rollback?.done.some(({ resource }) => resource.name === service)
    : ended?.outcome === 'expired' && rollback === undefined;

/** Returns whether a minimum that was raised to match the load would show as drift in the infrastructure code's plan. */
const wouldDriftFromCode = (holder: Operation): boolean =>
  (getApprovedApp(holder)?.infrastructureCode?.plans.length ?? 0) > 0 && (holder.facts.load?.grown.length ?? 0) > 0;

/**
 * Returns the raised minimums that are now due to be lowered, including those that an earlier, expired request raised.
 * Pure.
 */
export function listMinimumsToRelease(
  holder: Operation,
  operationsNewestFirst: readonly Operation[],
  now_ms: number,
  /** `restore-infrastructure-code` passes true, because it calls this function before its own start is recorded. */
  hasCodePlanStarted = holder.steps.has('restore-infrastructure-code'),
): readonly HeldMinimum[] {
  const app = getApprovedApp(holder);
  const doBothServe = servesBoth(app) && !isMoveFromHome(holder.plan) && isSuccessfulMove(holder);
  const heldSince = holder.steps.get('verify')?.endedAt ?? holder.ended?.at;
  if (heldSince === undefined || holder.notes.some(({ note }) => note.kind === 'minimum-released')) return [];
  const hold_ms = hasCodePlanStarted && wouldDriftFromCode(holder) ? 0 : HOLD_MIN_CAPACITY_MINUTES * 60_000;
  if (!isAdjustmentDue(Date.parse(heldSince) + hold_ms, undefined, now_ms)) return [];

  const { region, services } = getIntent(holder).capacity;
  const olderOperations = operationsNewestFirst.slice(operationsNewestFirst.indexOf(holder) + 1);
  const previousHolder = findIntentHolder(olderOperations);
  const sincePreviousHolder = olderOperations.slice(0, previousHolder && olderOperations.indexOf(previousHolder));

  return services.flatMap(({ service, min: plannedMin, desired }) => {
    const configured = app?.services.find(({ name }) => name === service);
    // Once both regions serve, lambdas/reconciler/idle-minimums.ts lowers every minimum except those of workers.
    if (doBothServe && !(configured && isWorkerService(configured))) return [];

    const listMinChanges = (operations: readonly Operation[]) =>
      listChanges(operations)
        .filter((change) => change.region === region && change.resource.name === service)
        .map((change) => ({ from: getPreviousCapacity(change).min ?? 0, to: (change.after as Capacity).min ?? 0 }))
        .filter(({ from, to }) => from !== to);
    const leftoverRaises = listMinChanges(sincePreviousHolder.filter((older) => hasLeftRaise(older, service)));
    const heldMin = Math.max(desired, ...leftoverRaises.map(({ to }) => to));
    const minBeforeRaise = listMinChanges(operationsNewestFirst).find(({ to }) => to === heldMin)?.from ?? heldMin;
    const originalMin = leftoverRaises.reduce((min, { from, to }) => (to === min ? from : min), minBeforeRaise);

    // Never go below the minimum that the service had before Muster raised it.
    const minToRestore = Math.max(Math.min(plannedMin, configured?.active.min ?? plannedMin), originalMin);
    return minToRestore < heldMin ? [{ service, heldMin, minToRestore }] : [];
  });
}
