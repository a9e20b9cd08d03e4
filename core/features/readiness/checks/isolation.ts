import * as v from 'valibot';
import type { ApplicationConfig } from '../../../base/config/schema.ts';
import {
  type CheckContext,
  type CheckOutcome,
  checkEach,
  fail,
  ignoreAbsent,
  PASS,
  type ReadAws,
  type ReadinessCheck,
  warn,
} from '../../../checks/check.ts';
import { listSchema } from '../../../checks/response-schemas.ts';
import { readQuota } from '../../../compute/checks.ts';
import { listAutoScalingGroups, readAutoScalingGroup } from '../../../compute/ec2/checks/groups.ts';
import { readSubnetsById } from '../../../compute/ecs/checks/networks.ts';
import { listEcsServices, readEcsService } from '../../../compute/ecs/checks/services.ts';

export const ROUTES_PER_TABLE_QUOTA = { title: 'routes per route table', ServiceCode: 'vpc', QuotaCode: 'L-93826ACB' };
const RouteTable = v.object({
  Routes: v.array(v.unknown()),
  Associations: v.optional(v.array(v.object({ Main: v.optional(v.boolean()), SubnetId: v.optional(v.string()) })), []),
});
const RouteTablesResponse = listSchema('RouteTables', RouteTable);

export const isolationCheck: ReadinessCheck = {
  id: 'isolation',
  title: 'The subnets that a live drill cuts off from home',
  why: 'With other subnets than those of the tasks, a drill proves nothing and may hit others. Without room for its routes, FIS fails.',
  run: async (context) => {
    const subnets = context.app.drill?.isolate?.subnets;
    return subnets === undefined
      ? []
      : checkEach([checkTaskSubnets, checkRoutesQuota, checkSharedSubnets], (check) => check(context, subnets));
  },
};

/** Returns the subnets of each service in the standby. AWS names none for tasks that use their instances' network. */
const readServiceSubnets = (read: ReadAws, app: ApplicationConfig): Promise<string[][]> =>
  Promise.all([
    ...listEcsServices(app, ['standby']).map(
      async (service) => (await readEcsService(read, service)).networkConfiguration?.awsvpcConfiguration?.subnets ?? [],
    ),
    ...listAutoScalingGroups(app, 'standby').map(
      async (group) => (await readAutoScalingGroup(read, group)).VPCZoneIdentifier?.match(/[\w-]+/g) ?? [],
    ),
  ]);

async function checkTaskSubnets(
  { app, appName, read }: CheckContext,
  subnets: readonly string[],
): Promise<CheckOutcome> {
  const subnetsByService = await readServiceSubnets(read, app);
  const taskSubnets = [...new Set(subnetsByService.flat())];
  const foreignIds = subnets.filter((id) => !taskSubnets.includes(id)).join(', ');
  const unisolatedIds = taskSubnets.filter((id) => !subnets.includes(id)).join(', ');
  const fix = `name the subnets of the tasks in ${app.standby} in drill.isolate.subnets`;
  const areAllSubnetsKnown = subnetsByService.length > 0 && subnetsByService.every((ids) => ids.length > 0);
  const what = `AWS shows no service of ${appName} in ${foreignIds}, which a live drill cuts off`;
  if (foreignIds !== '') return (areAllSubnetsKnown ? fail : warn)(`foreign ${foreignIds}`, what, fix);
  return unisolatedIds === ''
    ? PASS
    : warn(`uncut ${unisolatedIds}`, `tasks in ${unisolatedIds} still reach ${app.home} in a live drill`, fix);
}

/** FIS copies a subnet's route table, and adds routes for home's address ranges. */
async function checkRoutesQuota(
  { app: { home, standby: region }, read }: CheckContext,
  subnets: readonly string[],
): Promise<CheckOutcome> {
  const countPromises = (await readSubnetsById(read, region, subnets)).map(async ({ SubnetId, VpcId }) => {
    const input = { Filters: [{ Name: 'vpc-id', Values: [VpcId] }] };
    const tables = await read({ action: 'ec2:DescribeRouteTables', region, input, schema: RouteTablesResponse });
    const subnetTable = tables.find(({ Associations }) => Associations.some((entry) => entry.SubnetId === SubnetId));
    return (
      (subnetTable ?? tables.find(({ Associations }) => Associations.some(({ Main }) => Main)))?.Routes.length ?? 0
    );
  });
  const neededCount = Math.max(...(await Promise.all(countPromises))) + (home === 'us-east-1' ? 350 : 250);
  const limit = await readQuota(read, region, ROUTES_PER_TABLE_QUOTA);
  const fix = `aws service-quotas request-service-quota-increase --region ${region} --service-code vpc --quota-code ${ROUTES_PER_TABLE_QUOTA.QuotaCode} --desired-value ${neededCount}`;
  return limit >= neededCount
    ? PASS
    : warn(
        `routes ${limit}`,
        `${region} allows ${limit} ${ROUTES_PER_TABLE_QUOTA.title}, and a live drill needs ${neededCount}`,
        fix,
      );
}

function checkSharedSubnets(
  { app, appName, fleet, read }: CheckContext,
  subnets: readonly string[],
): Promise<readonly CheckOutcome[]> {
  const neighbours = Object.entries(fleet).filter(
    ([otherName, { account }]) => otherName !== appName && account === undefined,
  );
  return checkEach(neighbours, async ([otherName, otherApp]) => {
    const neighbourSubnets = (await ignoreAbsent(readServiceSubnets(read, otherApp)))?.flat() ?? [];
    const sharedIds = subnets.filter((id) => neighbourSubnets.includes(id)).join(', ');
    const what = `a live drill of ${appName} also cuts ${otherName} off from ${app.home}, in ${sharedIds}`;
    const fix = `give ${appName} subnets of its own, or add the alarms of ${otherName} to verify.alarms`;
    return sharedIds === '' ? PASS : warn(`shared ${otherName}`, what, fix);
  });
}
