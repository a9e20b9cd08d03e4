import { START_WITHOUT_WRITER_FIX } from '../../aws/capacity.ts';
import { listBlueGreenGroups } from '../../aws/target-groups.ts';
import { type CheckContext, type CheckOutcome, checkEach, isReadError, skip, warn } from '../../checks/check.ts';
import { listEcsServices, readEcsService } from '../../compute/ecs/checks/services.ts';
import { readTargetStates } from '../../compute/ecs/checks/target-groups.ts';

/** Returns the states of a service's targets in the standby. A blue/green deployment moves them to another group. */
async function readStandbyTargetStates(
  { app, read }: CheckContext,
  serviceName: string,
  configuredGroup: string,
): Promise<string[]> {
  const ecsService = listEcsServices(app, ['standby']).find(({ config }) => config.name === serviceName);
  const groups = ecsService
    ? listBlueGreenGroups(await readEcsService(read, ecsService), configuredGroup)
    : [configuredGroup];

  return (await Promise.all(groups.map((group) => readTargetStates(read, app.standby, group)))).flat();
}

/**
 * Warns if `verify.needsWriter` hides that no target of a warm standby is healthy. A load balancer then uses them all,
 * so a drill's requests pass. It is no failure, because a promote from a lost home moves the writer first.
 */
export async function checkIdleTargets(context: CheckContext): Promise<readonly CheckOutcome[]> {
  const { app, isIntendedInStandby } = context;
  if (app.verify.needsWriter !== true || isIntendedInStandby) return [];

  return checkEach(app.services, async ({ name, idle, standby: { targetGroupArn } }) => {
    if (targetGroupArn === undefined || idle.desired === 0) return [];
    const id = `unhealthy-targets ${name}`;
    const states = await readStandbyTargetStates(context, name, targetGroupArn).catch((error: unknown): string[] => {
      if (isReadError(error)) return [];
      throw error;
    });

    if (states.includes('healthy')) return [];
    // ECS replaces such tasks again and again, so a target that is still new clears nothing.
    if (!states.includes('unhealthy')) return skip(id);
    const what = `no target of ${name} is healthy in ${app.standby}, so a move from a working database would stop and ask`;
    return warn(id, what, START_WITHOUT_WRITER_FIX);
  });
}
