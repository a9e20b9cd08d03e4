import * as v from 'valibot';
import type { ApplicationConfig } from '../../../base/config/schema.ts';
import {
  type CheckContext,
  type CheckOutcome,
  checkEach,
  fail,
  PASS,
  type ReadAws,
  type ReadinessCheck,
  unlessAbsent,
  warn,
} from '../../../checks/check.ts';
import { listSchema } from '../../../checks/response-schemas.ts';
import { readQuota } from '../../../compute/checks.ts';
import { listAutoScalingGroups, readAutoScalingGroup } from '../../../compute/ec2/checks/groups.ts';
import { readSubnetsById } from '../../../compute/ecs/checks/networks.ts';
import { listEcsServices, readEcsService } from '../../../compute/ecs/checks/services.ts';

export const ROUTES_QUOTA = { title: 'routes per route table', ServiceCode: 'vpc', QuotaCode: 'L-93826ACB' };
const RouteTable = v.object({
  Routes: v.array(v.unknown()),
  Associations: v.optional(v.array(v.object({ Main: v.optional(v.boolean()), SubnetId: v.optional(v.string()) })), []),
});
const RouteTables = listSchema('RouteTables', RouteTable);

export const isolation: ReadinessCheck = {
  id: 'isolation',
  title: 'The subnets that a live drill cuts off from home',
  why: 'With other subnets than those of the tasks, a drill proves nothing and may hit others. Without room for its routes, FIS fails.',
  run: async (context) => {
    const subnets = context.app.drill?.isolate?.subnets;
    return subnets === undefined
      ? []
      : checkEach([checkTasks, checkRoutes, checkNeighbours], (check) => check(context, subnets));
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

async function checkTasks({ app, name, read }: CheckContext, subnets: readonly string[]): Promise<CheckOutcome> {
  const byService = await readServiceSubnets(read, app);
  const used = [...new Set(byService.flat())];
  const foreign = subnets.filter((id) => !used.includes(id)).join(', ');
  const uncut = used.filter((id) => !subnets.includes(id)).join(', ');
  const fix = `name the subnets of the tasks in ${app.standby} in drill.isolate.subnets`;
  const isComplete = byService.length > 0 && byService.every((ids) => ids.length > 0);
  const what = `AWS shows no service of ${name} in ${foreign}, which a live drill cuts off`;
  if (foreign !== '') return (isComplete ? fail : warn)(`foreign ${foreign}`, what, fix);
  return uncut === '' ? PASS : warn(`uncut ${uncut}`, `tasks in ${uncut} still reach ${app.home} in a live drill`, fix);
}

/** FIS copies a subnet's route table, and adds routes for home's address ranges. */
async function checkRoutes(
  { app: { home, standby: region }, read }: CheckContext,
  subnets: readonly string[],
): Promise<CheckOutcome> {
  const counts = (await readSubnetsById(read, region, subnets)).map(async ({ SubnetId, VpcId }) => {
    const input = { Filters: [{ Name: 'vpc-id', Values: [VpcId] }] };
    const tables = await read({ action: 'ec2:DescribeRouteTables', region, input, answer: RouteTables });
    const own = tables.find(({ Associations }) => Associations.some((entry) => entry.SubnetId === SubnetId));
    return (own ?? tables.find(({ Associations }) => Associations.some(({ Main }) => Main)))?.Routes.length ?? 0;
  });
  const needed = Math.max(...(await Promise.all(counts))) + (home === 'us-east-1' ? 350 : 250);
  const limit = await readQuota(read, region, ROUTES_QUOTA);
  const fix = `aws service-quotas request-service-quota-increase --region ${region} --service-code vpc --quota-code ${ROUTES_QUOTA.QuotaCode} --desired-value ${needed}`;
  return limit >= needed
    ? PASS
    : warn(`routes ${limit}`, `${region} allows ${limit} ${ROUTES_QUOTA.title}, and a live drill needs ${needed}`, fix);
}

function checkNeighbours(
  { app, name, fleet, read }: CheckContext,
  subnets: readonly string[],
): Promise<readonly CheckOutcome[]> {
  const neighbours = Object.entries(fleet).filter(([other, { account }]) => other !== name && account === undefined);
  return checkEach(neighbours, async ([other, config]) => {
    const used = (await unlessAbsent(readServiceSubnets(read, config)))?.flat() ?? [];
    const shared = subnets.filter((id) => used.includes(id)).join(', ');
    const what = `a live drill of ${name} also cuts ${other} off from ${app.home}, in ${shared}`;
    const fix = `give ${name} subnets of its own, or add the alarms of ${other} to verify.alarms`;
    return shared === '' ? PASS : warn(`shared ${other}`, what, fix);
  });
}
