import { KIND_TRAITS } from '../base/kinds.ts';
import { refuse } from '../base/refusals.ts';
import { err, ok } from '../base/result.ts';
import { getMoveRules } from '../data/kinds.ts';
import type { Plan, PlanResult } from './plan.ts';
import { findUncopiedLoss } from './uncopied-database.ts';

/**
 * What an operation means to people: a real move, a move of users for practice, or a check of the standby that moves no
 * users.
 */
export type RunMode = 'real' | 'live drill' | 'rehearsal';

/** Returns the plan's run mode. A forced move can lose data, so it is `real` even if it began as a drill. */
export function getRunMode({ kind, drill, forced }: Pick<Plan, 'kind' | 'drill' | 'forced'>): RunMode {
  if (KIND_TRAITS[kind].changeOutcome === 'rolled-back') return 'rehearsal';
  return drill !== undefined && !forced ? 'live drill' : 'real';
}

/** The settings that depend on an operation's run mode instead of its kind. */
const RUN_MODE_RULES = {
  real: { isPractice: false, textPrefix: '', busyRefusalCode: 'already-running' },
  'live drill': { isPractice: true, textPrefix: 'DRILL: ', busyRefusalCode: 'drill-running' },
  rehearsal: { isPractice: true, textPrefix: '', busyRefusalCode: 'already-running' },
} as const;

export const getRunModeRules = (plan: Plan): (typeof RUN_MODE_RULES)[RunMode] => RUN_MODE_RULES[getRunMode(plan)];

/**
 * Marks an ordinary promote or failback as a live drill. A live drill needs the usual approvals, and the mark is part
 * of the approved plan. Only a planned, lossless move between healthy regions qualifies. Any other is refused, and must
 * be requested as a real move. Pure.
 */
export function markAsLiveDrill(result: PlanResult): PlanResult {
  if (!result.ok) return result;
  const { plan, facts } = result.value;
  const obstacle =
    facts.alert === undefined
      ? (findUncopiedLoss(result.value) ?? facts.stay)
      : `${plan.application} has an open alert`;
  if (facts.verdict === 'healthy' && obstacle === undefined && !plan.forced && getMoveRules(plan).isLossless) {
    return ok({ plan: { ...plan, drill: { isLive: true } }, facts });
  }
  const why = facts.verdict === 'healthy' ? (obstacle ?? facts.why) : `home is ${facts.verdict}`;
  return err(refuse('no-live-drill', { command: plan.kind, application: plan.application, why }));
}

/** Returns what to type after `/dr` to request the same again. The direction depends on where the application runs. */
export const getRepeatCommandParts = (
  plan: Pick<Plan, 'kind' | 'application' | 'drill' | 'forced' | 'rotation'>,
): { readonly command: string; readonly application: string } =>
  getRunMode(plan) === 'live drill'
    ? { command: 'drill', application: `${plan.application} live` }
    : {
        command: plan.kind,
        application: plan.rotation?.isOut ? `${plan.application} ${plan.rotation.region}` : plan.application,
      };

export function hasDrillBecomeReal({
  request: { choices },
  plan,
}: {
  readonly request: { readonly choices: readonly { readonly plan: Plan }[] };
  readonly plan: Plan;
}): boolean {
  return choices[0] !== undefined && getRunModeRules(choices[0].plan).isPractice && !getRunModeRules(plan).isPractice;
}

/** Returns the plan without its live drill mark, which makes it a real move. */
export function withoutDrill({ drill: _, ...plan }: Plan): Plan {
  return plan;
}
