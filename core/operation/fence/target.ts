import type { FenceObservation } from '../../events/fence.ts';
import { isWorkerService } from '../../plan/capacity/capacity-calls.ts';
import { stopsBothRegions } from '../../plan/switches.ts';
import { decideFence, type FenceDecision, type FenceScope } from './decide.ts';

/** Returns what to stop in the target region, or undefined if the move stops only the source region. */
export function findTargetFenceScope({ app, parts, plan }: FenceScope): FenceScope | undefined {
  if (!stopsBothRegions(app, plan)) return undefined;
  return {
    plan: { ...plan, from: plan.to, to: plan.from },
    app: { ...app, services: app.services.filter(({ name }) => plan.without?.includes(name) !== true) },
    parts,
  };
}

/**
 * Combines the fence decisions of the source and target regions. The fence is confirmed only when both have stopped.
 * Pure.
 */
export function decideBothFences(observation: FenceObservation, scope: FenceScope): FenceDecision {
  const source = decideFence(observation, scope);
  const targetScope = findTargetFenceScope(scope);
  if (targetScope === undefined || observation.target === undefined) return source;
  const target = decideFence(withoutIdleWorkerScaling(observation.target, targetScope), targetScope);
  const targetChanges = target.changes.map((one) => ({ ...one, action: { ...one.action, isInTarget: true as const } }));
  // Report an unreachable target region as `unknown`, because callers take `unreachable` to mean the source region.
  const targetFence = target.fence === 'unreachable' ? 'unknown' : target.fence;
  return {
    // The source region's changes go last. A rollback runs in reverse order, and users need that region restored first.
    changes: [...targetChanges, ...source.changes],
    fence: source.fence === 'fenced' ? targetFence : source.fence,
    detail: `${source.detail}; ${target.detail}`,
    atWork: source.atWork,
    ...(source.unread !== undefined && { unread: source.unread }),
  };
}

/** Drops `suspended` from worker services that idle at 0, so that the fence does not suspend their scaling. */
const withoutIdleWorkerScaling = (observation: FenceObservation, { app }: FenceScope): FenceObservation => ({
  ...observation,
  services: observation.services.map((result, index) => {
    const service = app.services[index];
    if (!result.ok || result.value.desired > 0 || service === undefined || !isWorkerService(service)) return result;
    const { suspended: _, ...value } = result.value;
    return { ...result, value };
  }),
});
