import { getMoveRules } from '../data/kinds.ts';
import { deriveIntent, type Intent } from '../plan/intent.ts';
import { isMove } from '../plan/plan.ts';
import { findUnsettledInterruption } from './folds/interruption.ts';
import { hasReachedGoal } from './goal-state.ts';
import type { LedgerEvent } from './ledger.ts';
import { findApprovedRound, getCurrentRound, type Operation } from './operation.ts';
import { secondsSince } from './waiting.ts';

/** Returns the intent that the newest approval recorded. Ledgers before version 4 have none, so it comes from the plan. */
export const getIntent = (operation: Operation): Intent =>
  findApprovedRound(operation)?.decision?.intent ?? deriveIntent(operation.plan);

/**
 * Returns whether the application may have left its region, by Muster or otherwise. Then no rollback is safe. A step that found
 * users moved counts like one that moved them, unless people still aborted. Users who were moved early are not served
 * before the writer follows.
 */
export const mayHaveMovedApplication = (operation: Operation): boolean =>
  isMove(operation.plan) &&
  (operation.noReturn !== undefined ||
    (operation.steps.get('switch-traffic')?.acts.length ?? 0) > 0 ||
    (hasReachedGoal(operation, 'switch-traffic') && operation.abort === undefined));

export const isSuccessfulMove = ({ ended, plan }: Operation): boolean => ended?.outcome === 'succeeded' && isMove(plan);

/**
 * Returns whether an approved operation may have moved something. A request that found the writer already moved decides
 * nothing.
 */
const hasApprovedMoveBegun = (operation: Operation): boolean =>
  mayHaveMovedApplication(operation) && findApprovedRound(operation) !== undefined;

/** Returns whether an operation's intent has come into force. It stays so, however the operation ends. */
const isIntentCommitted = (operation: Operation): boolean =>
  isSuccessfulMove(operation) || hasApprovedMoveBegun(operation);

/**
 * Returns the operation whose intent is in force, or undefined if the application was never moved. A newer request
 * changes nothing about that until it is committed itself. Pure.
 */
export const findIntentHolder = (operationsNewestFirst: readonly Operation[]): Operation | undefined =>
  operationsNewestFirst.find(isIntentCommitted);

/** Returns where the intent in force has the users, or undefined if the application was never moved. Pure. */
export function findIntendedRegion(operationsNewestFirst: readonly Operation[]): string | undefined {
  const holder = findIntentHolder(operationsNewestFirst);
  return holder && getIntent(holder).users;
}

/** Returns whether home was observed to serve again since this promote. `/dr unfence` restores it too, but moves nothing. */
export const isBackHomeWithoutFailback = ({ home: { fenceLifted } }: Operation): boolean =>
  fenceLifted?.restores === true && fenceLifted.cause !== 'said-so';

/** Returns whether the steps that users notice have begun and are not over. They then decide what runs where. */
export const isMoveUnderWay = (operation: Operation): boolean =>
  operation.ended === undefined &&
  isMove(operation.plan) &&
  (operation.steps.get('preflight')?.status === 'done' || operation.steps.has('fence')) &&
  operation.steps.get('verify')?.status !== 'done' &&
  !isHomeNeededToServe(operation);

/**
 * Returns whether an operation has ended and decided where the application runs. Older operations no longer matter
 * then.
 */
export const hasDecidedPlacement = (operation: Operation): boolean =>
  operation.ended !== undefined && isIntentCommitted(operation);

/**
 * Returns the operation that decided where an application runs now. Operations that ended before anything moved
 * (declined, expired, aborted, failed) decide nothing. Neither does one that found the writer moved and was never
 * approved. Returns undefined while an operation is under way.
 */
export function findDecidingOperation(operationsNewestFirst: readonly Operation[]): Operation | undefined {
  for (const operation of operationsNewestFirst) {
    if (operation.ended === undefined) return undefined;
    if (hasDecidedPlacement(operation)) return operation;
  }
  return undefined;
}

/**
 * Returns whether Muster fences the region that this operation leaves. A fence is part of the intent, and not a
 * finished step. It stands from the point of no return of a forced move until it is lifted, however the operation ends. Pure.
 */
export function isFencing(operation: Operation): boolean {
  if (getIntent(operation).fenced.parts !== 'everything' || operation.home.fenceLifted !== undefined) return false;
  // The move had begun before this request, so its point of no return is already passed.
  if (operation.plan.database.method === 'adopt' && operation.steps.has('promote-database')) return true;
  return hasApprovedMoveBegun(operation);
}

/**
 * Returns the operation whose fence stands now, or undefined if there is none. `operationsNewestFirst` are the operations of one
 * application. Pure.
 */
export function findFenceHolder(operationsNewestFirst: readonly Operation[]): Operation | undefined {
  const [newest] = operationsNewestFirst;
  for (const operation of operationsNewestFirst) {
    if (isFencing(operation)) {
      // A move back into that region decides what runs there, as soon as it starts its tasks. Until then, which may be
      // hours of copying, the region stays fenced.
      const isMovingBack =
        newest?.ended === undefined && newest?.plan.to === operation.plan.from && newest.steps.has('scale-out');
      return isMovingBack ? undefined : operation;
    }
    // Home has served again since then, which ended the fences of older operations.
    if (operation.home.fenceLifted !== undefined || hasDecidedPlacement(operation)) return undefined;
  }
  return undefined;
}

/**
 * Returns whether home is the only region that can serve while people decide how to go on. No call stands that moves
 * the writer or the users. Pure.
 */
export function isHomeNeededToServe(operation: Operation): boolean {
  const { abort, database, ended, noReturn, plan, steps } = operation;
  if (!plan.forced || ended !== undefined || abort !== undefined || noReturn !== undefined) return false;
  const { decidingStep } = getMoveRules(plan);
  const movingStep = steps.get(decidingStep);
  if (movingStep === undefined || movingStep.status === 'done') return false;
  const isStillAtHome =
    decidingStep === 'switch-traffic' || (database?.movement === 'settled' && database.writer === plan.from);
  return isStillAtHome && (movingStep.status === 'paused' || getCurrentRound(operation)?.decision === undefined);
}

const OLD_WRITER_WINDOW_S = 30 * 60;

/**
 * Returns whether a writer in the region that is left can only be the old one, which this move is about to replace. After
 * an interruption, or long after the writer has moved, people may have brought it back. Pure.
 */
export function isReplacingOldWriter(operation: Operation, now: string): boolean {
  if (operation.ended !== undefined || isHomeNeededToServe(operation)) return false;
  const sinceMove_s = secondsSince(operation.steps.get('promote-database')?.endedAt, Date.parse(now));
  return sinceMove_s < OLD_WRITER_WINDOW_S && findUnsettledInterruption(operation, now) === undefined;
}

/** Returns whether the fence that stands since the newest try of the move was already lifted. Pure. */
export const isFenceLifted = (
  events: readonly Pick<LedgerEvent, 'type' | 'at'>[],
  { home: { fencedSince = '' } }: Pick<Operation, 'home'>,
): boolean => events.some(({ type, at }) => type === 'fence-lifted' && at >= fencedSince);
