import type { ApplicationConfig } from '../base/config/schema.ts';
import { ok } from '../base/result.ts';
import type { Topology } from '../plan/placement/topology.ts';
import type { PlanResult } from '../plan/plan.ts';

/** Records the older dead letters, so that the move is not blamed for them. Its hash stays the same. Pure. */
export function withDeadLetterCounts(
  result: PlanResult,
  { queues = [] }: ApplicationConfig,
  { deadLetters = {} }: Topology,
): PlanResult {
  if (!result.ok || queues.length === 0) return result;
  return ok({ ...result.value, facts: { ...result.value.facts, deadLetters } });
}
