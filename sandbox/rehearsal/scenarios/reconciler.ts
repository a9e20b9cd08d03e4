import { getLatestFenceVerdict } from '../../../core/steps/fence/verdict.ts';
import type { World } from '../../world/world.ts';
import { ANA, approve, askForPromote, BO, CHEN, HOME, promoteByTwo } from '../actions.ts';
import type { Scenario } from '../scenario.ts';
import { requested, until } from './people.ts';

/** Home recovers after the promote, when no one is watching. The reconciler must stop its six tasks. */
export const homeWakesUpLater: Scenario = {
  name: 'home-wakes-up-later',
  says: 'home comes back after the promote, and is fenced by the reconciler',
  application: 'shop',
  disaster: (world) => world.lose(HOME),
  people: async (world, script) => {
    await promoteByTwo(world, script, { reason: 'us-east-1 does not answer' });
    await until(world, () => requested(world)?.ended !== undefined, 2 * 3600, 'the promote ends');
    await script.pause(1_200, 2_400);
    world.wake(HOME);
    await until(world, () => fenceOf(world) === 'fenced', 1_800, 'home is fenced');
    await until(world, () => pinNoted(world), 1_800, 'the health check is pinned');
    // Muster reports it in the channel within seconds.
    await script.pause(10, 15);
  },
};

/** Only Aurora's snapshot has the last writes, and it expires. A person raises the quota two hours later. */
export const rescueCopyRefused: Scenario = {
  name: 'rescue-copy-refused',
  says: 'the snapshot with the writes that were not replicated cannot be copied: a person reads why, and the command',
  application: 'shop',
  disaster: (world) => world.lose(HOME),
  people: async (world, script) => {
    await promoteByTwo(world, script, { reason: 'us-east-1 does not answer' });
    await until(world, () => requested(world)?.ended !== undefined, 2 * 3600, 'the promote ends');
    world.services.rds.faults.turnOn('snapshot-quota-reached', {});
    world.wake(HOME);
    const bo = world.person(BO);
    await bo.waitForMessage(/aws rds copy-db-cluster-snapshot/, { timeout_s: 4 * 3600 });
    await script.pause(3_600, 7_200);
    world.services.rds.faults.turnOff('snapshot-quota-reached');
    await until(world, () => requested(world)?.home.rescue?.state === 'kept', 3_600, 'the snapshot is kept');
    await script.pause(10, 15);
  },
};

const pinNoted = (world: World): boolean =>
  requested(world)?.notes.some(({ note }) => note.kind === 'health-check-pinned') === true;

const fenceOf = (world: World): string | undefined => {
  const operation = requested(world);
  return operation === undefined ? undefined : getLatestFenceVerdict(operation)?.fence;
};

/** An engineer stops the execution in the console, half way through. The lock must not outlive it. */
export const executionDies: Scenario = {
  name: 'execution-dies',
  says: 'the state machine is stopped in the console: the lock is free, and a new promote finishes the work',
  application: 'shop',
  disaster: (world) => world.lose(HOME),
  people: async (world, script) => {
    await promoteByTwo(world, script, { reason: 'us-east-1 does not answer' });
    await until(world, () => requested(world)?.noReturn !== undefined, 1_800, 'the database is on its way');
    await stopExecution(world);
    await until(world, () => requested(world)?.ended !== undefined, 300, 'the lock is released');
    await script.pause(20, 40);
    await askForPromote(script, world.person(ANA), { reason: 'the execution was stopped by mistake' });
    const chen = world.person(CHEN);
    await chen.waitForMessage(/stopped by mistake/, { timeout_s: 300 });
    await approve(script, chen);
  },
};

/** Stops the running Step Functions execution, as a person would in the AWS console. */
export async function stopExecution(world: World): Promise<void> {
  const { region } = world.deployment;
  const running = world.stepFunctions.executions(region).find((execution) => execution.status === 'RUNNING');
  await world.stepFunctions.service.operations['StopExecution']?.(
    { executionArn: running?.arn, error: 'Console', cause: 'stopped by hand' },
    {
      clock: world.clock,
      random: world.random.split('console'),
      accountId: '111122223333',
      region,
      caller: { name: 'person', region },
    },
  );
}
