import type { Phase } from '../../approvals/phase.ts';
import { isPausedBeforeMove, type StepState } from '../../operation/folds/steps.ts';
import { findPartnerWait } from '../../operation/groups/partner-wait.ts';
import type { Operation } from '../../operation/operation.ts';
import { ASK_AFTER_STALL_S } from '../../operation/stall.ts';
import { getApprovedApp } from '../../plan/terms.ts';
import { findRelapse } from '../../steps/diagnosis/relapse.ts';
import { type Block, context } from '../../wording/block-kit.ts';
import { CONFIRM_EFFECT_TEXT, formatRetryEffect, formatSkipEffect } from './choices.ts';
import { countScreenRows } from './rows.ts';

export const CUT_EFFECTS_BLOCK_ID = 'cut-effects';
const DIALOG_HINT = 'Each button shows its effect before it acts.';

/** Returns what Skip does. Empty if the step cannot be skipped. */
export function explainSkip(operation: Operation, state: StepState): readonly string[] {
  const wait = findPartnerWait(operation);
  if (wait?.isQuestion && wait.step === state.step && state.pause?.cause === 'gate')
    return [
      `*Skip* moves to ${operation.plan.to} without ${wait.partner}. ${wait.isTable ? 'Updates may then be lost' : 'Writes may then fail'}.`,
    ];
  if (findRelapse(operation, state)?.isGateClear)
    return [`*Skip* moves to ${operation.plan.to} without further checks.`];
  const effect = formatSkipEffect(state, operation.plan, getApprovedApp(operation));
  return effect === undefined ? [] : [`*Skip* ${effect}`];
}

/** Returns what Retry or Confirm does. Empty for a pause before the move, which only waits. */
export function explainRetry(operation: Operation, state: StepState): readonly string[] {
  if (state.pause?.cause === 'question') return [`*Confirm* ${CONFIRM_EFFECT_TEXT}`];
  if (isPausedBeforeMove(state)) return [];
  if (findRelapse(operation, state)?.isGateClear) return ['*Retry* checks again, and continues the move.'];
  return state.pause?.cause === 'stalled'
    ? [`*Retry* tries for ${ASK_AFTER_STALL_S / 60} more minutes, then asks.`]
    : [`*Retry* ${formatRetryEffect(state.step, operation.plan, getApprovedApp(operation))}`];
}

/** Returns the explanations of a pause's buttons that `topLines` lack. */
export const listCutEffects = (operation: Operation, phase: Phase, topLines: readonly string[]): readonly string[] =>
  (phase.phase === 'paused' ? phase.steps.slice(0, 1) : [])
    .flatMap((state) => [...explainRetry(operation, state), ...explainSkip(operation, state)])
    .filter((effect) => !topLines.some((line) => line.includes(effect)));

/** Renders the explanations that had no room above a pause's buttons, for the `spareRows` below them. */
export function renderCutEffects(
  operation: Operation,
  phase: Phase,
  topLines: readonly string[],
  spareRows: number,
): { readonly blocks: readonly Block[]; readonly rowCount: number } {
  const cutEffects = listCutEffects(operation, phase, topLines);
  for (const text of cutEffects.length === 0 ? [] : [cutEffects.join(' '), DIALOG_HINT]) {
    const rowCount = countScreenRows([text], 'desktop');
    if (rowCount <= spareRows) return { blocks: [{ ...context(text), block_id: CUT_EFFECTS_BLOCK_ID }], rowCount };
  }
  return { blocks: [], rowCount: 0 };
}
