import { getMoveRules } from '../data/kinds.ts';
import { findGap, type Interruption, isInterruptible } from '../engine/folds/interruption.ts';
import type { Operation } from '../engine/operation.ts';
import { hasRecordsLeft } from './switch-traffic/moved.ts';

/**
 * Returns whether Muster would undo a move home that it has missed. So does a promote that runs. Without a database, so
 * does one that has left record sets, because users at home then show no move by people. Pure.
 */
export const canUndoMoveHome = (operation: Operation): boolean =>
  isInterruptible(operation) &&
  (operation.ended === undefined ||
    (getMoveRules(operation.plan).decidingStep === 'switch-traffic' && hasRecordsLeft(operation)));

/** Returns the interruption because of which this operation must not go on, or undefined if there is none. Pure. */
export const findInterruption = (operation: Operation, now: string): Interruption | undefined =>
  canUndoMoveHome(operation) ? findGap(operation, now) : undefined;
