import { mayMove } from '../../../core/base/mode.ts';
import { refuse } from '../../../core/base/refusals.ts';
import { findFenceHolder, findIntentHolder } from '../../../core/operation/intent.ts';
import { isMoveFromHome } from '../../../core/plan/plan.ts';
import { findLockHolder } from '../../flows/operation-lock.ts';
import { loadOperationsBackTo } from '../../ledger/recent-operations.ts';
import type { CommandHandler } from './handler.ts';
import { showRefusal } from './respond.ts';
import { showPlan } from './show-plan.ts';

/** `/dr unfence`: shows the plan for ending Muster's fence of home. Nothing changes until that plan is submitted. */
export const handleUnfence: CommandHandler<'unfence'> = async (context, command, request) => {
  const { application } = command;
  // If the application's mode forbids moves, let `showPlan` refuse with that reason.
  if (!mayMove(context.config.applications[application])) return showPlan(context, command, request);
  const isOperationRunning = (await findLockHolder(context, application)) !== undefined;
  const { operations } = await loadOperationsBackTo(context.ledger, application);
  const fenceHolder = findFenceHolder(operations);
  if (!isOperationRunning && (fenceHolder === undefined || !isMoveFromHome(fenceHolder.plan))) {
    const move = findIntentHolder(operations);
    const advice =
      move !== undefined && isMoveFromHome(move.plan) && move.home.fenceLifted?.cause === 'rejoined'
        ? `The fence ended when home’s database replicated again. Home stays stopped until you type \`/dr failback ${application}\`.`
        : `\`/dr status ${application}\` shows its state.`;
    const refusal =
      fenceHolder === undefined
        ? refuse('not-fenced', { application, advice })
        : refuse('standby-fenced', { application });
    return showRefusal(context, request, refusal);
  }
  return showPlan(context, command, request);
};
