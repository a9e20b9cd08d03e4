import { KIND_TRAITS } from '../../../core/base/kinds.ts';
import { mayMove } from '../../../core/base/mode.ts';
import { refuse } from '../../../core/base/refusals.ts';
import { isSuccessfulMove } from '../../../core/operation/intent.ts';
import { getRunModeRules } from '../../../core/plan/live-drill.ts';
import { loadOperationsBackTo } from '../../ledger/recent-operations.ts';
import type { CommandHandler } from './handler.ts';
import { showRefusal } from './respond.ts';
import { showPlan } from './show-plan.ts';

/**
 * `/dr drill`: shows what a drill checks, or the plan of a live drill. After a live drill's promote, it plans the
 * failback. Starts nothing.
 */
export const handleDrill: CommandHandler<'drill'> = async (context, command, request) => {
  const { application } = command;
  if (command.drill !== 'live') return showPlan(context, command, request);
  const { operations } = await loadOperationsBackTo(context.ledger, application, isSuccessfulMove);
  const lastMove = operations.find(isSuccessfulMove);
  const isInStandby = lastMove !== undefined && KIND_TRAITS[lastMove.plan.kind].sides.to === 'standby';
  if (!isInStandby || !mayMove(context.config.applications[application]))
    return showPlan(context, command, request, 'promote');
  return getRunModeRules(lastMove.plan).isPractice
    ? showPlan(context, command, request, 'failback')
    : showRefusal(context, request, refuse('away-for-real', { application, region: lastMove.plan.to }));
};
