import type { ApplicationConfig } from '../base/config/schema.ts';
import { mayMove } from '../base/mode.ts';
import { isFormerHome } from '../base/side.ts';
import type { FollowUp } from '../flows/follow-ups.ts';
import type { Operation } from '../operation/operation.ts';
import { hasNothingToFence, lacksServices, staysRunningWhenLeft } from '../plan/capacity/without-services.ts';
import { getApprovedApp } from '../plan/terms.ts';
import { isOpenForUsers } from '../steps/fence/stranded-users.ts';
import { getLatestFenceVerdict, isStopLeftToPeople, lacksConfirmedFence } from '../steps/fence/verdict.ts';
import type { FenceStatus } from './data.ts';

export function buildFenceStatus(
  fenceHolder: Operation | undefined,
  followUps: readonly FollowUp[],
): FenceStatus | null {
  const app = fenceHolder && getApprovedApp(fenceHolder);
  if (fenceHolder === undefined || hasNothingToFence(app)) return null;
  const isLeftToPeople = lacksServices(app) && !staysRunningWhenLeft(app);
  const verdict = getLatestFenceVerdict(fenceHolder);
  return {
    operation: fenceHolder.id,
    region: fenceHolder.plan.from,
    seen: verdict?.fence ?? null,
    seenAt: verdict?.at ?? null,
    detail: verdict?.detail ?? '',
    // If people must stop the region by hand, they confirm it by dismissing the `fence` follow-up.
    isConfirmed:
      isLeftToPeople && isStopLeftToPeople(fenceHolder)
        ? fenceHolder.ended !== undefined && followUps.every(({ kind }) => kind !== 'fence')
        : !lacksConfirmedFence(fenceHolder),
    ...(isLeftToPeople && { isLeftToPeople }),
    ...(isOpenForUsers(fenceHolder) && { isOpenForUsers: true }),
    // `/dr unfence` is refused while the operation runs, because the operation still controls what runs at home.
    canEnd: fenceHolder.ended !== undefined,
  };
}

/**
 * Marks a fence as abandoned and unconfirmed in a mode below `move`, or in a former home. Muster has not checked it
 * since that deployment.
 */
export function limitFenceToMode(fence: FenceStatus | null, app: ApplicationConfig): FenceStatus | null {
  if (fence === null || (mayMove(app) && !isFormerHome(app, fence.region)) || fence.isLeftToPeople) return fence;
  const { isOpenForUsers: _, ...rest } = fence;
  return { ...rest, isAbandoned: true, isConfirmed: false, canEnd: false };
}
