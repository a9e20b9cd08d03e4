import { findRenewalBeforeMove } from '../../../core/approvals/renewal.ts';
import { isWriterMove } from '../../../core/data/kinds.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { isMoveFromHome } from '../../../core/plan/plan.ts';
import { formatRepeatCommand } from '../../../core/plan/requests.ts';
import { isStarting } from '../../../core/steps/partner-meeting.ts';
import type { Decision, StepContext } from '../../runner/step.ts';

/** Returns why a step may not begin its stop. Partners that are starting have just checked, and must stay together. */
export const findRenewalBeforeStop = (operation: Operation, now_ms: number): string | undefined =>
  isStarting(operation, now_ms) ? undefined : findRenewalBeforeMove(operation, now_ms);

export const awaitRenewal = ({ plan }: Operation): Decision<never, never> => ({
  do: 'wait',
  why: `${plan.from} keeps running until people approve again`,
  waitsForStep: true,
  ignoresTimeLimit: true,
});

/**
 * Keeps `fence` from its first stop while the approval is too old. The step's role cannot plan, so it cannot ask. In a
 * promote of a database, `promote-database` runs beside it and asks. Any other move must be requested again.
 */
export function decideIfApprovalOld({
  now_ms,
  operation,
}: Pick<StepContext, 'now_ms' | 'operation'>): Decision<never, never> | undefined {
  const { plan, steps } = operation;
  const why = steps.get('fence')?.acts.length ? undefined : findRenewalBeforeStop(operation, now_ms);
  if (why === undefined) return undefined;
  if (isMoveFromHome(plan) && isWriterMove(plan)) return awaitRenewal(operation);

  return {
    do: 'pause',
    neverResumes: true,
    why: `the approval is too old, so press Abort and type ${formatRepeatCommand(plan)}. Retry does not renew it. Muster has stopped nothing in ${plan.from}, because ${why}`,
    options: { noSkipReason: 'nothing may be stopped without a valid approval' },
  };
}
