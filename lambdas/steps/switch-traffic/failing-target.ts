import { getMoveRules } from '../../../core/data/kinds.ts';
import { listSingleWriterTables } from '../../../core/data/stores.ts';
import { findOpenWait } from '../../../core/operation/folds/steps.ts';
import { doChecksPass, getChecks } from '../../../core/plan/health/checks.ts';
import { isClosed } from '../../../core/plan/health/closed.ts';
import { getRegionPlacement } from '../../../core/plan/placement/placement.ts';
import { isGateSkipped } from '../../../core/steps/diagnosis/gate.ts';
import { hasRoute53AcceptedChange } from '../../../core/steps/switch-traffic/standby-write-risk.ts';
import type { StepContext } from '../../runner/step.ts';
import { observeLoadBalancers } from '../gate/observe-load-balancers.ts';

/**
 * Returns why users are better off where they are, after a pause or a wait for Route 53, which often ends
 * because home is back. The gate does not cover it: it checks neither a paused step nor a move out of a lost region.
 */
export async function findFailingTarget(
  { configuredApp, now_ms, operation, state }: StepContext,
  isSwitchSet: boolean,
): Promise<string | undefined> {
  const { noReturn, plan, standingNoReturns } = operation;
  const hasWaited = findOpenWait(state) !== undefined || (state?.waitEndedAt ?? state?.unblockedAt) !== undefined;
  // A change that Route 53 fails rules out an abort, although the records still show that it had no effect.
  const hasOnlyTriedRecords =
    !isSwitchSet &&
    !hasRoute53AcceptedChange(operation) &&
    [noReturn, ...standingNoReturns].every((point) => point?.act.kind === 'point-names');
  const canUsersStay =
    (noReturn === undefined || hasOnlyTriedRecords) &&
    getMoveRules(plan).decidingStep === 'switch-traffic' &&
    listSingleWriterTables(configuredApp).length === 0;
  if (!hasWaited || !canUsersStay || isGateSkipped(operation)) return undefined;
  const placement = await observeLoadBalancers(configuredApp, operation, false, now_ms);
  const [source, target] = [plan.from, plan.to].map((region) => {
    const { frontDoor } = getRegionPlacement(placement, region);
    return frontDoor.known && !isClosed(frontDoor) ? getChecks(frontDoor.value) : undefined;
  });
  if (source === undefined || target === undefined || !doChecksPass(source) || doChecksPass(target)) return undefined;
  return `${plan.from} passes its health checks and ${plan.to} fails them, so Muster moves no users yet`;
}
