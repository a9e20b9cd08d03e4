import type { ApplicationConfig } from '../base/config/schema.ts';
import { KIND_TRAITS, type OperationKind } from '../base/kinds.ts';
import { ok } from '../base/result.ts';
import type { Topology } from '../plan/placement/topology.ts';
import type { PlanResult } from '../plan/plan.ts';
import { describeStandbyJobs, listIdleQueues } from '../plan/standby-jobs.ts';

/** Records the older dead letters, so that the move is not blamed for them. Its hash stays the same. Pure. */
export function withDeadLetterCounts(
  result: PlanResult,
  { queues = [] }: ApplicationConfig,
  { deadLetters = {} }: Topology,
): PlanResult {
  if (!result.ok || queues.length === 0) return result;
  return ok({ ...result.value, facts: { ...result.value.facts, deadLetters } });
}

/**
 * Returns the evidence with `unsafeMove`, if a promote would run jobs that wait in the standby. Readiness's finding
 * decides for a queue that was not counted. Pure.
 */
export function addStandbyJobs(
  kind: OperationKind,
  app: ApplicationConfig,
  { earlier: { filledQueues = [], ...evidence } = {}, standbyQueues: counted }: Topology,
): Topology['earlier'] {
  // Before a failback, the standby's jobs are those of its users.
  if (KIND_TRAITS[kind].movesTo !== 'standby') return evidence;

  const filled = [...(counted?.filled ?? []), ...filledQueues.filter((queue) => !counted?.empty.includes(queue))];
  const pair = listIdleQueues(app).find(({ home }) => filled.includes(home));
  return { ...(pair && { unsafeMove: describeStandbyJobs(app, pair) }), ...evidence };
}
