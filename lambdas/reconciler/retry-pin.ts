import { findRoutingHolder, getIntent } from '../../core/operation/intent.ts';
import { listPossibleUserRegions } from '../../core/plan/placement/placement.ts';
import { getMilestones, hasPassed } from '../../core/steps/diagnosis/milestones.ts';
import { HEALTH_CHECK_PINNED_NOTE, lacksConfirmedPin } from '../../core/steps/switch-traffic/moved.ts';
import { tryCall } from '../base/errors.ts';
import type { ApplicationHistory, ReconcilerDependencies } from '../ledger/recent-operations.ts';
import type { Guard } from '../steps/guard.ts';
import { getTrafficClient } from '../traffic/kinds.ts';
import { recordNoteOnce } from './rollback-log.ts';

/**
 * Pins the Route 53 health check after a promote: makes it always unhealthy, so that users stay in the standby. The
 * promote does not wait for that, because Route 53's control plane is in us-east-1, which may be the lost region. The
 * reconciler retries until it reads the check as pinned.
 */
export async function retryPin(history: ApplicationHistory, deps: ReconcilerDependencies, guard: Guard): Promise<void> {
  const operation = findRoutingHolder(history.operations);
  const { pin } = getTrafficClient(history.app);
  if (operation === undefined || pin === null || !lacksConfirmedPin(operation)) return;
  const region = getIntent(operation).users;
  // Pin the health check only if users are known to be in the target region. Otherwise pinning would move them.
  if (
    !hasPassed(getMilestones(operation).usersRouted_ms) &&
    listPossibleUserRegions(await guard.observePlacement()).join() !== region
  )
    return;
  const isSetResult = await tryCall(pin.isSet());
  if (!isSetResult.ok) return;
  if (!isSetResult.value) {
    // The next run, a minute later, verifies that the health check is pinned.
    if ((await guard.check({ kind: 'route-users', region })) === undefined) await tryCall(pin.set());
    return;
  }
  await recordNoteOnce(deps.ledger, operation.id, 'switch-traffic', HEALTH_CHECK_PINNED_NOTE);
}
