import { findTool, formatStopAdvice } from '../../../core/base/controllers.ts';
import { hasReachedGoal } from '../../../core/operation/goal-state.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { listControllers } from '../../../core/operation/reverted-changes.ts';
import { getStepData } from '../../../core/runner/step-data.ts';
import { switchTraffic } from '../../../core/steps/switch-traffic/definition.ts';
import type { GoalObservation } from '../goal-state.ts';

/** Describes a DNS record, `switches` entry or listener that was reverted after its step. Waiting cannot fix that. */
export function findReversal(
  { isRoutedBack, goal }: { readonly isRoutedBack?: true; readonly goal: GoalObservation },
  operation: Operation,
): string | undefined {
  const { plan, notes } = operation;
  const isRecordBack =
    isRoutedBack &&
    hasReachedGoal(operation, 'switch-traffic') &&
    getStepData(operation, switchTraffic)?.isShared !== true &&
    notes.some(({ note }) => note.kind === 'record-change-accepted');
  const part = isRecordBack ? 'record' : goal.undonePart;
  if (part === undefined) return undefined;
  const what = isRecordBack
    ? `${plan.traffic.record} points to ${plan.from} again, so it was probably`
    : `a ${part} was`;
  return `${what} set back. ${formatStopAdvice(findTool(listControllers(operation), part))}, then point the ${part} to ${plan.to}`;
}
