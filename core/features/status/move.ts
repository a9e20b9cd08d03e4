import type { Refusal } from '../../base/refusals.ts';
import { largestLoss_s } from '../../data/stores.ts';
import { formatMethodTitle } from '../../engine/format/text.ts';
import type { Plan, PlanFacts } from '../../plan/plan.ts';
import type { MoveCost, RefusalData } from './data.ts';

export const toMoveCost = (plan: Plan, facts: PlanFacts): MoveCost => {
  const { data, expectedDowntime_s, isDowntimeOpen, notices, stay = null, why } = facts;
  const loss = largestLoss_s(facts.expectedLoss_s, data);
  return {
    method: plan.database.method,
    methodTitle: formatMethodTitle(plan),
    methodWhy: why,
    stay,
    loss_s: loss.known ? loss.value : null,
    lossWhy: loss.known ? null : loss.why,
    data: data ?? null,
    downtime_s: expectedDowntime_s,
    ...(isDowntimeOpen === undefined ? {} : { isDowntimeOpen }),
    notices,
  };
};

export const toRefusalData = ({ code, sentence, next }: Refusal): RefusalData => ({ code, why: sentence, next });
