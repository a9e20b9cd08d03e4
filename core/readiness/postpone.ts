import type { StepId } from '../base/step-rules.ts';
import { isRebuildOnly } from '../data/rebuild.ts';
import type { Operation } from '../operation/operation.ts';
import { secondsSince } from '../operation/waiting.ts';
import { isMove } from '../plan/plan.ts';

/** One hourly run may be left out. After two, every application's checks are overdue, which holds armed promotes. */
const BRIEF_OPERATION_S = 3600;
const REBUILD_STEPS: readonly StepId[] = ['snapshot-stale', 'delete-stale', 'recreate-home', 'await-sync'];

/**
 * Returns whether the hourly checks must leave the account's API rates to this running operation. A copy or a pause can
 * last a day, and makes few calls. Pure.
 */
export function shouldPostponeChecks({ plan, request, steps }: Operation, now_ms: number): boolean {
  if (!isMove(plan) && !isRebuildOnly(plan)) return true;
  if (secondsSince(request.draftedAt, now_ms) < BRIEF_OPERATION_S) return true;
  return ![...steps.values()].some(
    ({ status, step }) => status === 'paused' || (status === 'running' && REBUILD_STEPS.includes(step)),
  );
}
