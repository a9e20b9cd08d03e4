import { servesBoth } from '../../../core/base/config/serves.ts';
import { mayMove } from '../../../core/base/mode.ts';
import { findIntentHolder, isSuccessfulMove } from '../../../core/operation/intent.ts';
import { isMoveFromHome } from '../../../core/plan/plan.ts';
import { refuseServesHome } from '../../../core/plan/rotation.ts';
import { loadOperationsBackTo } from '../../ledger/recent-operations.ts';
import type { CommandHandler } from './handler.ts';
import { showRefusal } from './respond.ts';
import { showPlan } from './show-plan.ts';

/**
 * `/dr put-back`: shows the plan that returns the standby to rotation or, after a promote, the failback's plan. Starts
 * no operation.
 */
export const handlePutBack: CommandHandler<'put-back'> = async (context, command, request) => {
  const { application } = command;
  const app = context.config.applications[application];
  if (app === undefined) throw new Error(`there is no application ${application}`);
  if (mayMove(app) && !servesBoth(app)) return showRefusal(context, request, refuseServesHome(application, app));
  const intentHolder = findIntentHolder((await loadOperationsBackTo(context.ledger, application)).operations);
  const isHomeOut =
    intentHolder !== undefined && (isMoveFromHome(intentHolder.plan) || !isSuccessfulMove(intentHolder));
  return showPlan(context, isHomeOut ? { ...command, name: 'failback' } : command, request);
};
