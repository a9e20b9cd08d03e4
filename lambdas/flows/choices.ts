import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import type { OperationKind } from '../../core/base/kinds.ts';
import type { Refusal } from '../../core/base/refusals.ts';
import { ok, type Result } from '../../core/base/result.ts';
import type { MethodChoice } from '../../core/data/database-plan.ts';
import { getMoveRules } from '../../core/data/kinds.ts';
import type { PlanChoice } from '../../core/events/events.ts';
import { addStandbyJobs, withDeadLetterCounts } from '../../core/jobs/plan-counts.ts';
import type { WatchedTopology } from '../../core/plan/assessment/watch-findings.ts';
import { withStoppedWorkers } from '../../core/plan/capacity/stopped-workers.ts';
import { withLeftBehind } from '../../core/plan/left-behind.ts';
import { markAsLiveDrill } from '../../core/plan/live-drill.ts';
import { hashPlan, type PlanResult } from '../../core/plan/plan.ts';
import { withReadinessWarnings } from '../../core/plan/readiness-warnings.ts';
import { withRequestRefusals } from '../../core/plan/request-refusals.ts';
import { hashTerms, type Terms } from '../../core/plan/terms.ts';
import { hashText } from '../base/digest.ts';
import { getPlanner } from '../plan/planners.ts';

/** Muster's proposal first, then the alternatives that a person may choose. */
export type PlanChoices = readonly [PlanChoice, ...PlanChoice[]];

/** Returns Muster's proposal first and then the other possible plans, or a refusal if no plan is possible. Pure. */
export function planChoices(
  kind: OperationKind,
  application: string,
  app: ApplicationConfig,
  observed: WatchedTopology,
  terms: Terms,
  isLiveDrill = false,
): Result<PlanChoices, Refusal> {
  const topology = { ...observed, earlier: addStandbyJobs(kind, app, observed) };
  const approvalTime_s = terms.rule.expires_minutes * 60;
  const planWithMethod = (choice: MethodChoice): Result<PlanChoice, Refusal> => {
    const planResult = getPlanner(kind).plan(
      application,
      app,
      { ...topology, approvalTime_s },
      choice,
      hashTerms(terms, hashText),
    );
    const warned = withStoppedWorkers(withDeadLetterCounts(planResult, app, topology), app, topology);
    const allowed = withRequestRefusals(isLiveDrill ? markAsLiveDrill(warned) : warned, app, topology);
    return toPlanChoice(choice, withLeftBehind(withReadinessWarnings(allowed, topology), topology, app));
  };

  const proposal = planWithMethod('proposed');
  if (!proposal.ok) return proposal;

  const { method } = proposal.value.plan.database;
  if (getMoveRules(proposal.value.plan).call === null) return ok([proposal.value]);
  const alternatives = getPlanner(kind)
    .alternativeMethods.filter((choice) => choice !== method)
    .map(planWithMethod);
  return ok([
    proposal.value,
    ...alternatives.flatMap((alternative) =>
      !alternative.ok || alternative.value.plan.database.method === method ? [] : [alternative.value],
    ),
  ]);
}

const toPlanChoice = (choice: MethodChoice, result: PlanResult): Result<PlanChoice, Refusal> =>
  result.ok
    ? ok({
        choice,
        plan: result.value.plan,
        planHash: hashPlan(result.value.plan, hashText),
        facts: result.value.facts,
      })
    : result;
