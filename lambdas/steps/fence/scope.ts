import { needsWritesStopped } from '../../../core/data/kinds.ts';
import { ALL_FENCE_PARTS, FENCE_STEP_PARTS, type FenceScope } from '../../../core/operation/fence/decide.ts';
import { mayRequestsStillRun } from '../../../core/operation/fence/last-requests.ts';
import { shouldFenceSpareUsers } from '../../../core/steps/fence/stranded-users.ts';
import type { StepContext } from '../../runner/step.ts';

/** Returns what the step `fence` stops in this operation. */
export const getFenceScope = ({
  app,
  now_ms,
  operation,
}: Pick<StepContext, 'app' | 'now_ms' | 'operation'>): FenceScope => ({
  plan: shouldFenceSpareUsers(operation) ? { ...operation.plan, forced: false } : operation.plan,
  app,
  parts: needsWritesStopped(operation.plan) ? ALL_FENCE_PARTS : FENCE_STEP_PARTS,
  mayRequestsRun: mayRequestsStillRun(operation, now_ms),
});
