import { ok } from '../base/result.ts';
import type { Topology } from './placement/topology.ts';
import { isMove, type PlanResult } from './plan.ts';

/** Adds readiness's warnings about the zone's delegation and about workers to a move. The plan and its hash stay the same. Pure. */
export function withReadinessWarnings(result: PlanResult, { earlier }: Topology): PlanResult {
  const { delegationWarning, replayWarning } = earlier ?? {};
  const added = [delegationWarning, replayWarning].flatMap((what) =>
    what === undefined ? [] : `${what.replace(/^./, (letter) => letter.toUpperCase())}.`,
  );
  if (!result.ok || !isMove(result.value.plan) || added.length === 0) return result;
  const { plan, facts } = result.value;
  const warnings = [...(facts.warnings ?? facts.notices), ...added];
  // A later round cannot read readiness, and a failback's facts keep nothing else of it.
  const kept = {
    ...facts.earlier,
    ...(delegationWarning && { delegationWarning }),
    ...(replayWarning && { replayWarning }),
  };
  return ok({ plan, facts: { ...facts, earlier: kept, warnings, notices: [...facts.notices, ...added] } });
}
