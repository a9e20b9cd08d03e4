import type { ApplicationConfig } from '../../base/config/schema.ts';
import { ok } from '../../base/result.ts';
import type { MethodChoice } from '../../data/database-plan.ts';
import { canLoseData } from '../approval.ts';
import type { Plan, PlanFacts, PlanResult, PlanWithFacts } from '../plan.ts';
import { describeRecovery, hasRecovered } from './recovery.ts';

/** What a new approval round takes over from the earlier ones. */
export interface RenewedRequest {
  /** The plan that the new round replaces. */
  readonly plan: Plan;
  /** The method that a person chose for that plan, or `proposed`. */
  readonly choice: MethodChoice;
  readonly rounds: readonly PlanWithFacts[];
  /** True if Muster has fenced home, whose application then fails its checks even after a recovery. */
  readonly isFenced: boolean;
}

/**
 * Plans a new approval round. A forced move keeps its method until home has recovered: while home's APIs come and go, one
 * lucky read would otherwise replace it with a planned move that cannot start. Pure.
 */
export function planRenewal(request: RenewedRequest, planMethod: (choice: MethodChoice) => PlanResult): PlanResult {
  const { choice, plan } = request;
  const proposed = planMethod('proposed');
  const chosen = choice === 'proposed' ? proposed : planMethod(choice);
  if (!canLoseData(plan)) return chosen.ok ? chosen : proposed;

  if (proposed.ok && (hasWriterChanged(plan, proposed.value.plan) || hasHomeRecovered(request, proposed.value)))
    return proposed;
  if (chosen.ok && chosen.value.plan.forced) return chosen;

  // If a recovered home cannot move without loss, such as with broken replication, people may still force the move.
  const kept = planMethod(plan.database.method === 'detach' ? 'detach' : 'failover');
  if (!kept.ok) return proposed;
  if (!canLoseData(kept.value.plan)) return kept;

  const { facts } = kept.value;
  const why = `Home is ${facts.verdict}, and the move stays forced. What was not yet copied is lost.`;
  return ok({ ...kept.value, facts: { ...facts, why } });
}

/**
 * Returns why people are asked again. If a forced move has become a planned one, that is home's recovery, because
 * `trigger` may speak of a loss that the new plan does not have. Pure.
 */
export function explainRenewal(
  previous: Plan,
  { facts, plan }: PlanWithFacts,
  trigger: string,
  app: ApplicationConfig | undefined,
): string {
  if (!previous.forced || plan.forced || hasWriterChanged(previous, plan)) return trigger;
  return describeRecovery(plan.from, facts, app) ?? `${plan.from} can make a planned move now`;
}

const hasWriterChanged = (previous: Plan, { database }: Plan): boolean =>
  database.method === 'adopt' || database.writerArn !== previous.database.writerArn;

/** Returns whether home shows a sign of health that it lacked in a forced round, and has the APIs that `proposed` needs. */
function hasHomeRecovered({ isFenced, rounds }: RenewedRequest, { facts, plan }: PlanWithFacts): boolean {
  const isNew = (hasSign: (observed: PlanFacts) => boolean): boolean =>
    hasSign(facts) && rounds.some((round) => round.plan.forced && !hasSign(round.facts));

  if (isNew(({ verdict }) => verdict === 'healthy')) return true;
  if (facts.assessment?.objections.some(({ code }) => code === 'needs-failing-api')) return false;

  return isNew(isFenced ? areDatabaseAndApisHealthy : (observed) => hasRecovered(plan.from, observed));
}

const areDatabaseAndApisHealthy = ({ home }: PlanFacts): boolean =>
  (['database', 'controlPlane'] as const).every((name) =>
    home?.parts.some(({ part, verdict }) => part === name && verdict === 'healthy'),
  );
