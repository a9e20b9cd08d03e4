import { getDeployedFunctionName, NAME_PREFIX } from '../../core/base/names.ts';
import { VirtualClock } from '../../simulator/clock.ts';
import type { World } from './world.ts';

/** Removes all of Muster's schedules but that of one function. With all of them, months would take hours to play. */
export async function leaveOnlySchedule(world: World, of: string): Promise<void> {
  const { services, deployment } = world;
  const ours = services.scheduler.names(deployment.region).filter((name) => name.startsWith(`${NAME_PREFIX}-`));
  for (const Name of ours) {
    if (Name !== getDeployedFunctionName(of)) await call(world, 'DeleteSchedule', { Name });
  }
}

/** Turns the schedule of a function off, or on again. */
export async function turnSchedule(world: World, of: string, State: 'ENABLED' | 'DISABLED'): Promise<void> {
  const Name = getDeployedFunctionName(of);
  const { Target, ScheduleExpression, FlexibleTimeWindow } = await call(world, 'GetSchedule', { Name });
  await call(world, 'UpdateSchedule', { Name, Target, ScheduleExpression, FlexibleTimeWindow, State });
}

/** Moves the clock while every operation waits. Muster's schedules rest meanwhile, so that weeks cost no time to play. */
export async function skipTime(world: World, span_ms: number): Promise<void> {
  const { clock, services, deployment } = world;
  if (!(clock instanceof VirtualClock)) throw new Error('only a virtual clock can skip time');
  const enabled: string[] = [];
  for (const Name of services.scheduler.names(deployment.region).filter((name) => name.startsWith(`${NAME_PREFIX}-`)))
    if ((await call(world, 'GetSchedule', { Name }))['State'] === 'ENABLED')
      enabled.push(Name.slice(NAME_PREFIX.length + 1));
  for (const name of enabled) await turnSchedule(world, name, 'DISABLED');
  // Functions that have begun must end first, or they would time out.
  await clock.sleep(120_000);
  const isStepRunning = (): boolean =>
    world.stepFunctions
      .executions(deployment.region)
      .some(({ status, events }) => status === 'RUNNING' && events.at(-1)?.type !== 'WaitStateEntered');
  for (let tries = 0; tries < 300 && isStepRunning(); tries += 1) await clock.sleep(700);
  clock.skip(span_ms);
  for (const name of enabled) await turnSchedule(world, name, 'ENABLED');
  await clock.sleep(120_000);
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
