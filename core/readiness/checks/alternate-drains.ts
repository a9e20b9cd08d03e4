import * as v from 'valibot';
import { listBlueGreenGroups } from '../../aws/target-groups.ts';
import {
  type CheckContext,
  type CheckOutcome,
  checkEach,
  checkEachAt,
  type ReadinessCheck,
  skip,
  toIsolatedReader,
  warn,
} from '../../checks/check.ts';
import { listSchema } from '../../checks/response-schemas.ts';
import { listEcsServices, type RegionalEcsService, readEcsService } from '../../compute/ecs/checks/services.ts';
import { targetGroupsCheck } from '../../compute/ecs/checks/target-groups.ts';
import { DEFAULT_DRAIN_S, listAwaitedDrains } from '../../operation/fence/short-drain.ts';

/** Muster may shorten the drain only of the group that muster.yaml names, and every other blue/green release leaves it. */
async function checkAlternateDrain(context: CheckContext, regional: RegionalEcsService): Promise<CheckOutcome[]> {
  const { config, id, label, region, side } = regional;
  const named = config[side].targetGroupArn ?? '';
  const awaited = (['fence', 'stop-writes'] as const).flatMap((step) => listAwaitedDrains(step, context.app, side));
  if (!awaited.includes(named)) return [];

  const read = toIsolatedReader(context.read);
  const other = listBlueGreenGroups(await readEcsService(context.read, regional), named).find((one) => one !== named);
  if (other === undefined) return [];

  const attributes = await read({
    action: 'elasticloadbalancing:DescribeTargetGroupAttributes',
    region,
    input: { TargetGroupArn: other },
    schema: listSchema('Attributes', v.object({ Key: v.string(), Value: v.optional(v.string()) })),
  });
  const delay = attributes.find(({ Key }) => Key === 'deregistration_delay.timeout_seconds')?.Value;
  if (Number(delay ?? 0) < DEFAULT_DRAIN_S) return [];

  const what = `while the tasks of ${label} are in ${other.split('/')[1]}, users of a planned move wait ${delay} s for them to drain`;
  const fix = `set the deregistration delay of ${other} to what your requests need, such as 30 s`;
  return [warn(`long-drain ${id}`, what, fix)];
}

/** A failed read makes no finding. It would hold an automatic failover, which waits for no drain. */
export function withAlternateDrains(check: ReadinessCheck): ReadinessCheck {
  if (check !== targetGroupsCheck) return check;
  const checkDrains = (context: CheckContext) =>
    checkEachAt(listEcsServices(context.app), (regional) =>
      checkAlternateDrain(context, regional).catch(() => skip(`long-drain ${regional.id}`)),
    );
  return { ...check, run: (context) => checkEach([check.run, checkDrains], (run) => run(context)) };
}
