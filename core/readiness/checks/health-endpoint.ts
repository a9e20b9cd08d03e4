import * as v from 'valibot';
import { hasSharedAddresses, isReservedGatewayPath } from '../../aws/alias.ts';
import { SIDES, type Side } from '../../base/side.ts';
import {
  type CheckContext,
  type CheckOutcome,
  checkEach,
  ignoreAbsent,
  isReadError,
  markNotChecked,
  PASS,
  type ReadinessCheck,
  skip,
  warn,
} from '../../checks/check.ts';
import { findTargetBalancer, type LoadBalancer, readListeners } from '../../checks/load-balancers.ts';
import { firstItemSchema } from '../../checks/response-schemas.ts';
import { checkEachEntrance } from '../../checks/run.ts';
import { formatClosed, formatClosedSide } from '../../plan/health/closed.ts';
import { checkIdleTargets } from './idle-targets.ts';
import { checkPublicHost } from './public-host.ts';
import { admitsEveryone } from './security-groups.ts';
import { checkWriteUrl } from './write-url.ts';

/** Returns whether the settings of a load balancer block Muster's probes. It does not evaluate a web ACL. */
async function isClosedBySettings(context: CheckContext, balancer: LoadBalancer): Promise<boolean> {
  if (balancer.Scheme === 'internal' || !(await admitsEveryone(balancer, context))) return true;
  const listeners = (await readListeners(context, balancer)).filter(({ serves }) => serves === 'application');
  return (
    context.app.verify.headers === undefined &&
    listeners.length > 0 &&
    listeners.every(({ isRestricted }) => isRestricted)
  );
}

/**
 * Returns the sides whose load balancer blocks Muster's requests. Without probe results, the settings count only if
 * both are closed, as teams do on purpose. Other checks report a single closed side, a missing resource or a missing
 * permission.
 */
async function listClosedSides(context: CheckContext): Promise<readonly Side[]> {
  if (context.endpointAnswers !== undefined) return context.endpointAnswers.closedSides;
  try {
    const [home, standby] = await Promise.all(SIDES.map((side) => findTargetBalancer(context, side)));
    if (home === undefined || standby === undefined) return [];
    return (await isClosedBySettings(context, standby)) && (await isClosedBySettings(context, home)) ? SIDES : [];
  } catch (error) {
    if (isReadError(error) && (error.why === 'denied' || error.why === 'absent')) return [];
    throw error;
  }
}

/**
 * Warns if no target group probes the health endpoint. If the load balancer blocks Muster's probes, target health is
 * Muster's only signal.
 */
async function checkTargetChecks({ app, read }: CheckContext, side: Side): Promise<readonly CheckOutcome[]> {
  const region = app[side];
  const arns = app.services.flatMap((service) => service[side].targetGroupArn ?? []);
  if (arns.length === 0 && hasSharedAddresses(app.traffic[side].target)) {
    const what = `API Gateway refuses Muster’s requests for ${app.verify.healthUrl}, so Muster cannot see failing functions in ${region}`;
    const fix = 'set verify.healthUrl to a route that exists and needs no sign-in, or send its key with verify.headers';
    return [warn(`no-target-group ${side}`, what, fix)];
  }
  if (arns.length === 0) {
    const what = `${formatClosed(region)}, and muster.yaml names no targetGroupArn there, so Muster may miss a failing ${side}`;
    return [
      warn(
        `no-target-group ${side}`,
        what,
        `name services[].${side}.targetGroupArn, or let Muster in with verify.headers, if a header rule keeps it out`,
      ),
    ];
  }

  const readGroup = (arn: string) =>
    read({
      action: 'elasticloadbalancing:DescribeTargetGroups',
      region,
      input: { TargetGroupArns: [arn] },
      schema: firstItemSchema('TargetGroups', v.object({ HealthCheckPath: v.optional(v.string()) })),
    });
  const groups = await Promise.all(arns.map((arn) => ignoreAbsent(readGroup(arn))));
  const paths = groups.flatMap((group) => (group ? (group.HealthCheckPath?.split('?')[0] ?? 'only a port') : []));

  const { pathname } = new URL(app.verify.healthUrl);
  // One matching target group is enough, because only one service answers the health endpoint. If the endpoint needs
  // the writer, do not advise probing it: ECS would replace every task in the region without the writer.
  if (paths.length === 0 || paths.includes(pathname) || app.verify.needsWriter === true) return [];
  const what = `The target group checks ${[...new Set(paths)].join(' and ')}, not ${pathname}, so Muster may miss a failing ${side}`;
  const fix = `let Muster in with verify.headers, if a header rule keeps it out. Or let the group in ${region} check ${pathname}, if targets that fail it should be replaced`;
  return [warn(`shallow-check ${side}`, what, fix)];
}

/** Warns if the health endpoint may pass without the region's application. */
function checkSender({ app, endpointAnswers }: CheckContext): readonly CheckOutcome[] {
  const { healthUrl, regionHeader } = app.verify;
  const { pathname } = new URL(healthUrl);
  if (hasSharedAddresses(app.traffic.home.target) && isReservedGatewayPath(pathname)) {
    const what = `API Gateway answers ${pathname} itself, so it passes while your functions fail`;
    return [warn('reserved-path', what, 'use another path in verify.healthUrl')];
  }
  // The standby's `listener` may show a maintenance page on purpose.
  const place = endpointAnswers?.unnamedPlaces?.find((one) => one !== 'standby' || app.listener === undefined);
  if (regionHeader === undefined || place === undefined) return [];
  const what = `${healthUrl} passes ${place === 'front' ? 'for users' : `in ${app[place]}`}, but ${regionHeader} does not name the region, so something else may answer`;
  return [warn('unnamed-answer', what, 'let the application answer this path, with its own region in that header')];
}

function checkCaching({ app, endpointAnswers }: CheckContext): readonly CheckOutcome[] {
  if (endpointAnswers === undefined) return [];
  const { isFrontCached } = endpointAnswers;
  if (isFrontCached === undefined) return [skip('cached-health')];
  if (!isFrontCached) return [PASS];
  const what = `${app.verify.healthUrl} is answered from a cache, so it may pass while the application fails`;
  return [
    warn(
      'cached-health',
      what,
      'turn caching off for this path: in CloudFront, give it a behavior with the cache policy CachingDisabled',
    ),
  ];
}

export const healthEndpointCheck: ReadinessCheck = {
  id: 'health-endpoint',
  title: 'What Muster sees of the health endpoint and the write address',
  why: 'If health checks mislead Muster, it may miss an outage, move users to a broken standby, or fail to verify a move.',
  run: async (context) => {
    const closedSides = await listClosedSides(context);
    return [
      ...closedSides.map((side) =>
        markNotChecked(`the health endpoint, because ${formatClosedSide(context.app, side)}`),
      ),
      // Check only the idle region. The public URL already shows the health of the region that serves users.
      ...(await checkEach(
        closedSides.filter((side) => side === (context.isIntendedInStandby ? 'home' : 'standby')),
        (side) => checkTargetChecks(context, side),
      )),
      ...(await checkEachEntrance(context, checkPublicHost)),
      ...(await checkIdleTargets(context)),
      ...checkSender(context),
      ...checkCaching(context),
      ...checkWriteUrl(context),
    ];
  },
};
