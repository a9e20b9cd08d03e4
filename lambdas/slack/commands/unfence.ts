import { mayMove } from '../../../core/base/mode.ts';
import { refuse } from '../../../core/base/refusals.ts';
import { findFenceHolder } from '../../../core/engine/intent.ts';
import { isMoveFromHome } from '../../../core/plan/plan.ts';
import { loadOperationsBackTo } from '../../engine/recent-operations.ts';
import { findLockHolder } from '../../operations/operation-lock.ts';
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
    return showRefusal(
      context,
      request,
      refuse(fenceHolder === undefined ? 'not-fenced' : 'standby-fenced', { application }),
    );
  }
  return showPlan(context, command, request);
};
