import type { Refusal } from '../base/refusals.ts';
import { getLargestLoss_s } from '../data/stores.ts';
import { isMove, type Plan, type PlanFacts } from '../plan/plan.ts';
import { getLossIfStillDown_s } from '../wording/loss.ts';
import { formatMethodTitle } from '../wording/text.ts';
import type { MoveEstimate, RefusalData } from './data.ts';

export const toMoveEstimate = (plan: Plan, facts: PlanFacts): MoveEstimate => {
  const { data, expectedDowntime_s, isDowntimeOpen, notices, stay: whyNotToMove = null, why } = facts;
  const loss_s = getLargestLoss_s(facts.expectedLoss_s, data);
  const lossIfStillDown_s = getLossIfStillDown_s(facts);
  const { objections = [] } = facts.assessment ?? {};
  return {
    method: plan.database.method,
    methodTitle: isMove(plan) ? formatMethodTitle(plan) : 'No writer is moved',
    methodWhy: why,
    stay: whyNotToMove,
    ...(objections.length > 0 && { objections }),
    loss_s: loss_s.known ? loss_s.value : null,
    lossWhy: loss_s.known ? null : loss_s.why,
    ...(lossIfStillDown_s !== undefined && { lossIfStillDown_s }),
    data: data ?? null,
    downtime_s: expectedDowntime_s,
    ...(isDowntimeOpen === undefined ? {} : { isDowntimeOpen }),
    notices,
  };
};

export const toRefusalData = ({ code, sentence, next }: Refusal): RefusalData => ({ code, why: sentence, next });
