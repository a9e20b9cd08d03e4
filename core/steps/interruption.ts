import { getMoveRules } from '../data/kinds.ts';
import { isAdjustmentDue } from '../engine/adjustment-due.ts';
import { findUnsettledInterruption, type Interruption, needsInterruptionCheck } from '../engine/folds/interruption.ts';
import type { Operation } from '../engine/operation.ts';
import { hasRecordSetsLeadingHome } from './switch-traffic/moved.ts';

/**
 * Returns whether Muster would undo a move home that it has missed. So does a promote that runs. Without a database, so
 * does one that has left record sets, for as long as the reconciler tries to move them. Users at home then show no move by
 * people. Pure.
 */
export const wouldUndoMissedMoveHome = (operation: Operation, now: string): boolean =>
  needsInterruptionCheck(operation) &&
  (operation.ended === undefined ||
    (getMoveRules(operation.plan).decidingStep === 'switch-traffic' &&
      hasRecordSetsLeadingHome(operation) &&
      isAdjustmentDue(Date.parse(operation.ended.at), undefined, Date.parse(now))));

/** Returns the interruption because of which this operation must not go on, or undefined if there is none. Pure. */
export const findInterruption = (operation: Operation, now: string): Interruption | undefined =>
  wouldUndoMissedMoveHome(operation, now) ? findUnsettledInterruption(operation, now) : undefined;
