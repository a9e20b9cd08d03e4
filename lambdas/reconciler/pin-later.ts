import { findIntentHolder, getIntent } from '../../core/engine/intent.ts';
import { listPossibleUserRegions } from '../../core/plan/placement.ts';
import { getMilestones, hasPassed } from '../../core/steps/diagnosis/milestones.ts';
import { HEALTH_CHECK_PINNED_NOTE, lacksConfirmedPin } from '../../core/steps/switch-traffic/moved.ts';
import { tryCall } from '../base/errors.ts';
import type { ApplicationHistory, ReconcilerDependencies } from '../engine/recent-operations.ts';
import type { Guard } from '../steps/guard.ts';
import { getTrafficClient } from '../traffic/kinds.ts';
import { recordNoteOnce } from './rollback-log.ts';

/**
 * Sets a strategy's pin after the promote. Route 53's control plane is in us-east-1, which may be the
 * lost region, so the promote does not wait for it. The reconciler tries until that control plane answers and the pin
 * is seen to hold.
 */
export async function retryPin(history: ApplicationHistory, deps: ReconcilerDependencies, guard: Guard): Promise<void> {
  const operation = findIntentHolder(history.operations);
  const { pin } = getTrafficClient(history.app);
  if (operation === undefined || pin === null || !lacksConfirmedPin(operation)) return;
  const region = getIntent(operation).users;
  // Pin only if users are known to be in the new region. Otherwise the pin itself would move them.
  if (
    !hasPassed(getMilestones(operation).usersRouted_ms) &&
    listPossibleUserRegions(await guard.observePlacement()).join() !== region
  )
    return;
  const isSetResult = await tryCall(pin.isSet());
  if (!isSetResult.ok) return;
  if (!isSetResult.value) {
    // The next run, a minute later, checks whether the pin holds.
    if ((await guard.check({ kind: 'route-users', region })) === undefined) await tryCall(pin.set());
    return;
  }
  await recordNoteOnce(deps.ledger, operation.id, 'switch-traffic', HEALTH_CHECK_PINNED_NOTE);
}
