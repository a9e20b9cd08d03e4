import type { ScheduledActionObserved } from '../../aws/topology.ts';

/** All processes of an EC2 Auto Scaling group (User Guide, "Suspend-resume processes"). */
export const AUTO_SCALING_PROCESSES = [
  'AZRebalance',
  'AddToLoadBalancer',
  'AlarmNotification',
  'HealthCheck',
  'InstanceRefresh',
  'Launch',
  'ReplaceUnhealthy',
  'ScheduledActions',
  'Terminate',
] as const;
/** The processes that start instances automatically. `Launch` also refills a warm pool when the desired count drops. */
export const INSTANCE_STARTING_PROCESSES = ['AZRebalance', 'AlarmNotification', 'Launch', 'ScheduledActions'] as const;

export const listSuspendedProcesses = (
  processes: readonly { readonly ProcessName?: string | undefined }[] | undefined,
): readonly string[] =>
  AUTO_SCALING_PROCESSES.filter((name) => processes?.some((suspended) => suspended.ProcessName === name) === true);

export const parseAsgScheduledAction = (
  service: string,
  action: {
    readonly ScheduledActionName?: string | undefined;
    readonly Recurrence?: string | undefined;
    readonly StartTime?: Date | undefined;
    readonly MinSize?: number | undefined;
    readonly MaxSize?: number | undefined;
    readonly DesiredCapacity?: number | undefined;
  },
): ScheduledActionObserved => ({
  service,
  name: action.ScheduledActionName ?? '',
  when: action.Recurrence ?? action.StartTime?.toISOString() ?? '',
  min: action.MinSize,
  // An action that sets the desired capacity lowers the count just as a maximum does, so treat it as the maximum.
  max: action.DesiredCapacity ?? action.MaxSize,
});
