import * as v from 'valibot';
import { mayMove } from '../../base/mode.ts';
import {
  type CheckContext,
  type CheckOutcome,
  checkEach,
  fail,
  ignoreAbsent,
  PASS,
  type ReadinessCheck,
  runCheckSafely,
  warn,
} from '../../checks/check.ts';
import { listSchema } from '../../checks/response-schemas.ts';
import { formatCountNouns } from '../../compute/kinds.ts';
import { readQuota } from '../../compute/quotas.ts';
import { readSubnetsById } from '../../compute/subnets.ts';
import { readStandbyNetworks } from '../resources.ts';

export const ROUTES_PER_TABLE_QUOTA = { title: 'routes per route table', ServiceCode: 'vpc', QuotaCode: 'L-93826ACB' };
const optionalString = v.optional(v.string());
const RouteTable = v.object({
  Routes: v.array(
    v.object({
      State: optionalString,
      TransitGatewayId: optionalString,
      CoreNetworkArn: optionalString,
      GatewayId: optionalString,
    }),
  ),
  Associations: v.optional(v.array(v.object({ Main: v.optional(v.boolean()), SubnetId: v.optional(v.string()) })), []),
});
const RouteTablesResponse = listSchema('RouteTables', RouteTable);

export const isolationCheck: ReadinessCheck = {
  id: 'isolation',
  title: 'The subnets that a live drill cuts off from home',
  why: 'With other subnets than those of the tasks, a drill proves nothing and may hit others. Without room for its routes, FIS fails.',
  run: async (context) => {
    const subnets = context.app.drill?.isolate?.subnets;
    return subnets === undefined || !mayMove(context.app)
      ? []
      : checkEach([checkTaskSubnets, checkRoutes, checkSharedSubnets], (check) => check(context, subnets));
  },
};

/** Returns the subnets of each service in the standby. AWS names none for tasks that use their instances' network. */
const readServiceSubnets = async (context: CheckContext): Promise<readonly (readonly string[])[]> =>
  (await readStandbyNetworks(context)).map(({ subnetIds }) => subnetIds);

async function checkTaskSubnets(context: CheckContext, subnets: readonly string[]): Promise<CheckOutcome> {
  const { app, appName } = context;
  const subnetsByService = await readServiceSubnets(context);
  const taskSubnets = [...new Set(subnetsByService.flat())];
  const foreignIds = subnets.filter((id) => !taskSubnets.includes(id)).join(', ');
  const unisolatedIds = taskSubnets.filter((id) => !subnets.includes(id)).join(', ');
  const fix = `name the subnets of the ${formatCountNouns(app)} in ${app.standby} in drill.isolate.subnets`;
  const areAllSubnetsKnown = subnetsByService.length > 0 && subnetsByService.every((ids) => ids.length > 0);
  const what = `AWS shows no service of ${appName} in ${foreignIds}, which a live drill cuts off`;
  if (foreignIds !== '') return (areAllSubnetsKnown ? fail : warn)(`foreign ${foreignIds}`, what, fix);
  return unisolatedIds === ''
    ? PASS
    : warn(
        `uncut ${unisolatedIds}`,
        `${formatCountNouns(app)} in ${unisolatedIds} still reach ${app.home} in a live drill`,
        fix,
      );
}

/** Returns the routes of each subnet. */
async function readRoutes(
  { app: { standby: region }, read }: CheckContext,
  subnets: readonly string[],
): Promise<readonly v.InferOutput<typeof RouteTable>['Routes'][]> {
  const pending = (await readSubnetsById(read, region, subnets)).map(async ({ SubnetId, VpcId }) => {
    const input = { Filters: [{ Name: 'vpc-id', Values: [VpcId] }] };
    const tables = await read({ action: 'ec2:DescribeRouteTables', region, input, schema: RouteTablesResponse });
    const subnetTable = tables.find(({ Associations }) => Associations.some((entry) => entry.SubnetId === SubnetId));
    return (subnetTable ?? tables.find(({ Associations }) => Associations.some(({ Main }) => Main)))?.Routes ?? [];
  });
  return Promise.all(pending);
}

const checkRoutes = async (context: CheckContext, subnets: readonly string[]): Promise<readonly CheckOutcome[]> => [
  await checkGateways(context, subnets),
  ...(await runCheckSafely(() => checkRoutesQuota(context, subnets))),
];

/**
 * Warns of routes that bypass the isolation. The FIS experiment blocks home's public addresses and VPC peering, but a
 * transit gateway, Cloud WAN or a VPN may still reach home.
 */
async function checkGateways(context: CheckContext, subnets: readonly string[]): Promise<CheckOutcome> {
  const gateways = (await readRoutes(context, subnets))
    .flat()
    .filter(({ State }) => State !== 'blackhole')
    .flatMap(({ TransitGatewayId, CoreNetworkArn, GatewayId }) => {
      if (TransitGatewayId) return `the transit gateway ${TransitGatewayId}`;
      if (CoreNetworkArn) return `the core network ${CoreNetworkArn}`;
      return GatewayId?.startsWith('vgw-') ? `the virtual private gateway ${GatewayId}` : [];
    });
  const list = [...new Set(gateways)].toSorted().join(', ');
  const what = `the isolated subnets have a route to ${list}, which a live drill does not block: it may pass although ${formatCountNouns(context.app)} need ${context.app.home}`;
  return list === ''
    ? PASS
    : warn(`gateways ${list}`, what, `if that route reaches ${context.app.home}, block it yourself during the drill`);
}

/** Checks the quota of routes per table. FIS copies a subnet's route table, and adds routes for home's address ranges. */
async function checkRoutesQuota(context: CheckContext, subnets: readonly string[]): Promise<CheckOutcome> {
  const { home, standby: region } = context.app;
  const neededCount =
    Math.max(...(await readRoutes(context, subnets)).map(({ length }) => length)) + (home === 'us-east-1' ? 350 : 250);
  const limit = await readQuota(context.read, region, ROUTES_PER_TABLE_QUOTA);
  const fix = `aws service-quotas request-service-quota-increase --region ${region} --service-code vpc --quota-code ${ROUTES_PER_TABLE_QUOTA.QuotaCode} --desired-value ${neededCount}`;
  return limit >= neededCount
    ? PASS
    : warn(
        `routes ${limit}`,
        `${region} allows ${limit} ${ROUTES_PER_TABLE_QUOTA.title}, and a live drill needs ${neededCount}`,
        fix,
      );
}

function checkSharedSubnets(context: CheckContext, subnets: readonly string[]): Promise<readonly CheckOutcome[]> {
  const { app, appName, fleet } = context;
  const neighbours = Object.entries(fleet).filter(
    ([otherName, { account }]) => otherName !== appName && account === undefined,
  );
  return checkEach(neighbours, async ([otherName, otherApp]) => {
    const neighbourSubnets = (await ignoreAbsent(readServiceSubnets({ ...context, app: otherApp })))?.flat() ?? [];
    const sharedIds = subnets.filter((id) => neighbourSubnets.includes(id)).join(', ');
    const what = `a live drill of ${appName} also cuts ${otherName} off from ${app.home}, in ${sharedIds}`;
    const fix = `give ${appName} subnets of its own, or add the alarms of ${otherName} to verify.alarms`;
    return sharedIds === '' ? PASS : warn(`shared ${otherName}`, what, fix);
  });
}
