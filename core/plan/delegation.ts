import { ok } from '../base/result.ts';
import { isMove, type PlanResult } from './plan.ts';
import type { Topology } from './topology.ts';

/** Adds readiness's warning about the zone's delegation to a move. The plan and its hash stay the same. Pure. */
export function withDelegationWarning(result: PlanResult, { earlier }: Topology): PlanResult {
  if (!result.ok || !isMove(result.value.plan) || earlier?.delegationWarning === undefined) return result;
  const { plan, facts } = result.value;
  const warning = `${earlier.delegationWarning.replace(/^./, (letter) => letter.toUpperCase())}.`;
  const warnings = [...(facts.warnings ?? facts.notices), warning];
  return ok({ plan, facts: { ...facts, warnings, notices: [...facts.notices, warning] } });
}
