import { isFencing } from '../../operation/intent.ts';
import type { Operation } from '../../operation/operation.ts';
import { isAbortOpen } from '../../operation/stall.ts';
import { isMoveFromHome } from '../../plan/plan.ts';

export const WORKER_WAY_OUT = 'If the worker must run there, first switch it off in the other region.';

export const STEP_WAY_OUT =
  'Muster keeps repeating its change. If you want it to stop, abort the move or stop its execution: docs/reference/by-hand.md.';

export const formatMoveBack = ({ application, plan }: Operation): string =>
  `If you want to move back, type \`/dr ${isMoveFromHome(plan) ? 'failback' : 'promote'} ${application}\`.`;

/** Says how people end a fence. The move back comes first, because it keeps one writer. */
export function formatFenceWayOut(operation: Operation): string {
  const { application, plan } = operation;
  const unfenceText = ` If ${plan.from} must start although two regions may then write, type \`/dr unfence ${application}\`.`;
  return `${formatMoveBack(operation)}${isMoveFromHome(plan) ? unfenceText : ''}`;
}

/** Says how people make Muster stop repeating a change that they have reverted on purpose. */
export function formatWayOut(operation: Operation): string {
  const afterEnd = isFencing(operation) ? formatFenceWayOut(operation) : WORKER_WAY_OUT;
  if (operation.ended !== undefined) return afterEnd;
  return isAbortOpen(operation)
    ? 'If you want Muster to stop, press Abort.'
    : `If the change was yours, let the move end first. ${isFencing(operation) ? afterEnd : formatMoveBack(operation)}`;
}
