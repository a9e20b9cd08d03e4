import type { ScheduledActionObserved } from '../../aws/topology.ts';

/** The flags that suspend Application Auto Scaling (API reference, SuspendedState). */
export const ECS_SUSPEND_FLAGS = [
  'DynamicScalingInSuspended',
  'DynamicScalingOutSuspended',
  'ScheduledScalingSuspended',
] as const;

export const listSuspendedFlags = (
  state: { readonly [Name in (typeof ECS_SUSPEND_FLAGS)[number]]?: unknown } | undefined,
): readonly string[] => ECS_SUSPEND_FLAGS.filter((name) => state?.[name] === true);

export const parseEcsScheduledAction = (
  service: string,
  action: {
    readonly ScheduledActionName?: string | undefined;
    readonly Schedule?: string | undefined;
    readonly ScalableTargetAction?:
      | { readonly MinCapacity?: number | undefined; readonly MaxCapacity?: number | undefined }
      | undefined;
  },
): ScheduledActionObserved => ({
  service,
  name: action.ScheduledActionName ?? '',
  when: action.Schedule ?? '',
  min: action.ScalableTargetAction?.MinCapacity,
  max: action.ScalableTargetAction?.MaxCapacity,
});
