import { DEFAULT_PREFIX, getDeployedFunctionName } from '../../core/base/names.ts';
import type { World } from './world.ts';

/** Removes all of Muster's schedules but that of one function. With all of them, months would take hours to play. */
export async function leaveOnlySchedule(world: World, of: string): Promise<void> {
  const { services, deployment } = world;
  const ours = services.scheduler.names(deployment.region).filter((name) => name.startsWith(`${DEFAULT_PREFIX}-`));
  for (const Name of ours) {
    if (Name !== getDeployedFunctionName(DEFAULT_PREFIX, of)) await call(world, 'DeleteSchedule', { Name });
  }
}

/** Turns the schedule of a function off, or on again. */
export async function turnSchedule(world: World, of: string, State: 'ENABLED' | 'DISABLED'): Promise<void> {
  const Name = getDeployedFunctionName(DEFAULT_PREFIX, of);
  const { Target, ScheduleExpression, FlexibleTimeWindow } = await call(world, 'GetSchedule', { Name });
  await call(world, 'UpdateSchedule', { Name, Target, ScheduleExpression, FlexibleTimeWindow, State });
}

async function call(
  { services, deployment, clock, random }: World,
  action: string,
  input: object,
): Promise<Readonly<Record<string, unknown>>> {
  const { region } = deployment;
  const caller = { clock, random, accountId: '111122223333', region, caller: { name: 'seed', region } };
  return { ...(await services.scheduler.service.operations[action]?.(input, caller)) };
}
