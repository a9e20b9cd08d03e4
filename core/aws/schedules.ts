import type { CapacityConfig } from '../base/config/schema.ts';
import type { ScheduledActionObserved } from './topology.ts';

export interface ConflictingSchedule {
  readonly service: string;
  readonly name: string;
  readonly description: string;
}

/** Returns the scheduled scaling actions that would scale a service below its planned capacity. */
export function findConflictingSchedules(
  plan: { readonly to: string; readonly capacity: readonly ({ readonly service: string } & CapacityConfig)[] },
  schedules: readonly ScheduledActionObserved[],
): readonly ConflictingSchedule[] {
  return schedules.flatMap(({ service, name, when, min, max }) => {
    const planned = plan.capacity.find((capacity) => capacity.service === service);
    if (planned === undefined) return [];
    const isBelowPlan = (max ?? planned.desired) < planned.desired || (min ?? planned.min) < planned.min;
    const boundsText = [min === undefined ? [] : [`min ${min}`], max === undefined ? [] : [`max ${max}`]]
      .flat()
      .join(', ');
    const description = `A scheduled action will lower ${service} in ${plan.to} to ${boundsText}. This plan needs more (${name}, ${when}).`;
    return isBelowPlan ? [{ service, name, description }] : [];
  });
}
