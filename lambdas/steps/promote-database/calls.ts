import type { MoveMethod } from '../../../core/aws/acts.ts';
import type { DatabaseObserved } from '../../../core/aws/topology.ts';
import type { DatabaseMethod, DatabasePlan } from '../../../core/data/database-plan.ts';
import { getMoveRules } from '../../../core/data/kinds.ts';
import type { NewEvent } from '../../../core/events/events.ts';
import type { RecordedAct } from '../../../core/operation/folds/recorded-acts.ts';
import { CALL_EFFECT_VISIBLE_WITHIN_S } from '../../../core/operation/waiting.ts';
import { findFailoverObservedAt } from '../../../core/steps/promote-database/forced.ts';
import type { StepContext } from '../../runner/step.ts';
import { getAge_s } from './stuck.ts';

type StepStateContext = Pick<StepContext, 'state'>;
type Context = Pick<StepContext, 'operation' | 'state'>;

export const getCallMethod = (call: RecordedAct | undefined): MoveMethod | undefined =>
  call?.act.kind === 'move-writer' ? call.act.method : undefined;

/** Returns the newest call for a promotion method, ignoring calls that AWS refused permanently. */
export const findNewestCall = ({ state }: StepStateContext, method: DatabaseMethod): RecordedAct | undefined =>
  state?.acts.findLast((call) => getCallMethod(call) === method);

/** Returns whether a try of this call had no clear answer, and may therefore have begun the move. */
export const hasUnclearTry = (call: RecordedAct | undefined): boolean =>
  call !== undefined && call.acceptedAt === undefined && call.refusedAt === undefined;

export const hasCalledSwitchover = (context: StepStateContext): boolean =>
  findNewestCall(context, 'switchover') !== undefined;

/**
 * Returns whether a call's effect may still appear. Always true for an accepted call (cancelled.ts decides when to stop
 * waiting), and never for a refused one.
 */
export function canCallStillTakeEffect(call: RecordedAct, context: Pick<StepContext, 'now_ms'>): boolean {
  if (call.acceptedAt !== undefined) return true;
  return call.refusedAt === undefined && getAge_s(call.at, context) < CALL_EFFECT_VISIBLE_WITHIN_S;
}

export const isFailoverShown = ({ failover, status }: DatabaseObserved): boolean =>
  failover?.dataLossAllowed ?? status === 'failing-over';

/** Ignores a failover seen before the newest switchover call. AWS accepts that call only if the failover was cancelled. */
function isFailoverRecorded(context: Context): boolean {
  const observedAt = findFailoverObservedAt(context.operation);
  return observedAt !== undefined && observedAt >= (findNewestCall(context, 'switchover')?.at ?? '');
}

export const wasFailoverObserved = (observation: DatabaseObserved, context: Context): boolean =>
  isFailoverShown(observation) || isFailoverRecorded(context);

/** Records that a failover replaced the planned switchover, because AWS shows no trace of it once it has ended. */
export function listFailoverEvents(observation: DatabaseObserved, context: Context): readonly NewEvent[] {
  const isSwitchoverExpected =
    (context.operation.plan.database.method === 'switchover' || hasCalledSwitchover(context)) &&
    findNewestCall(context, 'failover')?.acceptedAt === undefined;
  if (!isSwitchoverExpected || !isFailoverShown(observation) || isFailoverRecorded(context)) return [];
  const data = { step: 'promote-database', note: { kind: 'failover-observed' } } as const;
  return [{ type: 'step-noted', by: 'step:promote-database', data }];
}

/**
 * Returns the call that moved the writer. Calls that AWS accepted come before those without an answer. A switchover
 * means that nothing was lost, so it counts only if no failover can have taken its place.
 */
export function findCallThatMovedWriter(
  writerKind: 'global-writer' | 'standalone',
  plan: DatabasePlan,
  observation: DatabaseObserved,
  context: Context,
): RecordedAct | undefined {
  const matchesWriterKind = (method: MoveMethod | undefined): boolean =>
    method !== undefined &&
    (getMoveRules({ database: { ...plan, method } }).oldDatabaseAfterMove === 'stale') ===
      (writerKind === 'standalone');
  const calls = context.state?.acts.filter((call) => matchesWriterKind(getCallMethod(call))) ?? [];
  const likeliestCall = calls.findLast(({ acceptedAt }) => acceptedAt !== undefined) ?? calls.at(-1);
  if (likeliestCall === undefined || getCallMethod(likeliestCall) !== 'switchover') return likeliestCall;
  const laterForcedCall = calls
    .slice(calls.indexOf(likeliestCall))
    .findLast((call) => getCallMethod(call) !== 'switchover');
  if (wasFailoverObserved(observation, context)) return laterForcedCall;
  return laterForcedCall !== undefined && laterForcedCall.refusedAt === undefined ? laterForcedCall : likeliestCall;
}
