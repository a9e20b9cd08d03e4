import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import type { OperationKind } from '../../core/base/kinds.ts';
import { isRefusal, type Refusal } from '../../core/base/refusals.ts';
import type { MethodChoice } from '../../core/data/database-plan.ts';
import { getMoveRules } from '../../core/data/kinds.ts';
import type { PlanChoice } from '../../core/engine/ledger.ts';
import { hashTerms, type Terms } from '../../core/engine/terms.ts';
import { asLiveDrill } from '../../core/plan/live-drill.ts';
import { hashPlan, type PlanResult } from '../../core/plan/plan.ts';
import type { Topology } from '../../core/plan/topology.ts';
import { digest } from '../base/digest.ts';
import { getPlanner } from '../plan/planners.ts';

/** Muster's proposal first, then the alternatives that a person may choose. */
export type PlanChoices = readonly [PlanChoice, ...PlanChoice[]];

/** Returns Muster's proposal first and then the other possible plans, or a refusal if no plan is possible. Pure. */
export function planChoices(
  kind: OperationKind,
  application: string,
  app: ApplicationConfig,
  topology: Topology,
  terms: Terms,
  isLiveDrill = false,
): PlanChoices | Refusal {
  const plan = (choice: MethodChoice): PlanChoice | Refusal => {
    const planned = getPlanner(kind).plan(application, app, topology, choice, hashTerms(terms, digest));
    return toPlanChoice(choice, isLiveDrill ? asLiveDrill(planned) : planned);
  };
  const proposed = plan('proposed');
  if (isRefusal(proposed)) return proposed;
  const { method } = proposed.plan.database;
  if (getMoveRules(proposed.plan).call === null) return [proposed];
  const alternatives = getPlanner(kind)
    .methods.filter((choice) => choice !== method)
    .map(plan);
  return [
    proposed,
    ...alternatives.flatMap((other) => (isRefusal(other) || other.plan.database.method === method ? [] : [other])),
  ];
}

const toPlanChoice = (choice: MethodChoice, result: PlanResult): PlanChoice | Refusal =>
  result.ok
    ? { choice, plan: result.plan, planHash: hashPlan(result.plan, digest), facts: result.facts }
    : result.refusal;
