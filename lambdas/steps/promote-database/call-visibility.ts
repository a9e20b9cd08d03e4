import { hasGivenUpCall } from '../../../core/approvals/freshness.ts';
import type { DatabaseObserved } from '../../../core/aws/topology.ts';
import type { Observed } from '../../../core/base/observed.ts';
import { getWriterMovement } from '../../../core/data/database-state.ts';
import type { NewEvent } from '../../../core/events/events.ts';
import { isHomeLost } from '../../../core/operation/folds/lost-region.ts';
import { findApprovedRound } from '../../../core/operation/operation.ts';
import { CALL_EFFECT_VISIBLE_WITHIN_S } from '../../../core/operation/waiting.ts';
import type { Context } from './call-decision.ts';
import { findNewestCall, hasCalledSwitchover, hasUnclearTry, isFailoverShown } from './calls.ts';
import { getAge_s, getStuckAfter_s } from './stuck.ts';

type ReplaceableMethod = 'switchover' | 'failover';

const FALLBACKS: Readonly<Record<ReplaceableMethod, readonly string[]>> = {
  switchover: ['failover', 'detach'],
  failover: ['detach'],
};

/** Returns since when RDS has shown the move that it shows now. The operation lacks the events of this poll. */
const getShownAt = ({ operation: { database }, now_ms }: Context): string =>
  database?.movement === 'moving' ? database.at : new Date(now_ms).toISOString();

/** Returns when AWS accepted the move, or first showed it. A person may have called it, or AWS's answer was lost. */
function findStart(
  method: ReplaceableMethod,
  observation: DatabaseObserved | undefined,
  context: Context,
): string | undefined {
  const acceptedAt = findNewestCall(context, method)?.acceptedAt;
  if (acceptedAt !== undefined || observation === undefined) return acceptedAt;

  const isShown =
    getWriterMovement(observation) === 'moving' && isFailoverShown(observation) === (method === 'failover');
  return isShown ? getShownAt(context) : undefined;
}

/** Returns when a move began, if that was after people were asked to replace it with its fallback. */
function findLateStart(
  method: ReplaceableMethod,
  observation: DatabaseObserved | undefined,
  context: Context,
): string | undefined {
  const { rounds } = context.operation;
  const plannedIndex = rounds.findIndex(({ plan }) => plan.database.method === method);
  const offer = rounds.slice(plannedIndex).find(({ plan }) => FALLBACKS[method].includes(plan.database.method));
  if (plannedIndex === -1 || offer === undefined) return undefined;

  const startedAt = findStart(method, observation, context);
  return startedAt !== undefined && startedAt > offer.askedAt ? startedAt : undefined;
}

/**
 * Returns whether a move that `fallback` would replace has begun late, and has yet to use up its time. An accepted move
 * counts even if RDS does not show it.
 */
export function isLateMoveRunning(
  fallback: string,
  observation: DatabaseObserved | undefined,
  context: Context,
): boolean {
  const { app, operation } = context;
  const isRunning = (method: ReplaceableMethod): boolean => {
    const startedAt = FALLBACKS[method].includes(fallback) ? findLateStart(method, observation, context) : undefined;
    return startedAt !== undefined && getAge_s(startedAt, context) < getStuckAfter_s(app);
  };

  // A lost home cannot finish a switchover. Without a call, the move that shows may be a replica's reboot.
  const maySwitchOver = !isHomeLost(operation) && (hasCalledSwitchover(context) || hasGivenUpCall(operation));
  return isRunning('failover') || (maySwitchOver && isRunning('switchover'));
}

/** Returns whether the call that `fallback` replaces may yet show an effect. Muster tried it until the approval. */
export function mayReplacedCallStillShow(fallback: string, context: Context): boolean {
  const { operation } = context;
  const approvedAt = findApprovedRound(operation)?.decision?.at;
  if (approvedAt === undefined || getAge_s(approvedAt, context) >= CALL_EFFECT_VISIBLE_WITHIN_S) return false;

  const isUnclear = (method: ReplaceableMethod): boolean =>
    FALLBACKS[method].includes(fallback) && hasUnclearTry(findNewestCall(context, method));
  return isUnclear('failover') || (!isHomeLost(operation) && isUnclear('switchover'));
}

/** Returns whether a failed call has begun its move too recently for that move to be stuck. */
export function hasFailedCallJustBegun(observation: DatabaseObserved, context: Context): boolean {
  const { app, operation, state } = context;
  const call = findNewestCall(context, operation.plan.database.method);
  const hasFailed = call
    ? call.acceptedAt === undefined && state?.failedChange !== undefined
    : hasGivenUpCall(operation);

  return (
    hasFailed &&
    getWriterMovement(observation) === 'moving' &&
    getAge_s(getShownAt(context), context) < getStuckAfter_s(app)
  );
}

/** Returns a one-time note that AWS accepted the failover after all. */
export function listLateFailoverEvents(
  database: Observed<DatabaseObserved> | undefined,
  context: Context,
): readonly NewEvent[] {
  const note = { kind: 'failover-accepted-late' } as const;
  const isRecorded = context.operation.notes.some((entry) => entry.note.kind === note.kind);
  if (isRecorded || findLateStart('failover', database?.known ? database.value : undefined, context) === undefined)
    return [];
  return [{ type: 'step-noted', by: 'step:promote-database', data: { step: 'promote-database', note } }];
}
