import { parseLoadBalancerRegion } from '../../base/config/regions.ts';
import { correctZoneId } from '../../base/config/target-zones.ts';
import { hasZone } from '../../base/config/traffic-zone.ts';
import type { Side } from '../../base/side.ts';
import {
  type CheckContext,
  type CheckOutcome,
  checkEach,
  checkEachSide,
  fail,
  PASS,
  type ReadinessCheck,
  warn,
} from '../../checks/check.ts';
import { comparePairs, listIf, type Pair, type Property } from '../../checks/comparison.ts';
import { getEntranceKey } from '../../checks/file-terms.ts';
import {
  findTargetBalancer,
  type Listener,
  type LoadBalancer,
  readAppBalancers,
  readBalancerParts,
  readEntranceBalancers,
  readListenerPairs,
  readListeners,
} from '../../checks/load-balancers.ts';
import { isUsersPort } from '../requests/gaps.ts';

/**
 * Lists the listener ports to compare: in the role of home only those with this purpose, and otherwise all of them. The
 * `listener` of muster.yaml needs no counterpart at home.
 */
const listPorts =
  (purpose: Listener['serves'] | 'further'): Property<LoadBalancer>['read'] =>
  async (balancer, context, role) => {
    const { app } = context;
    const listeners = await readListeners(context, balancer);
    // Beside the users' own port, another may serve only tests.
    const hasUsersPort = listeners.some((one) => one.serves === 'application' && isUsersPort(app, one));
    const getPurpose = (one: Listener): typeof purpose =>
      one.serves === 'application' && hasUsersPort && !isUsersPort(app, one) ? 'further' : one.serves;

    return listeners
      .filter((one) => role === 'standby' || (getPurpose(one) === purpose && one.ListenerArn !== app.listener?.arn))
      .map(({ Protocol, Port }) => `a listener for ${Protocol} on port ${Port}`);
  };

const formatCreateListener = ({ home, standby }: Pair<LoadBalancer>): string =>
  `aws elbv2 create-listener --region ${standby.region} --load-balancer-arn ${standby.LoadBalancerArn} --protocol ... --port ... --default-actions ... # copy the rules and sign-in actions from ${home.region}, or it admits everyone. HTTPS also needs --certificates`;

const BALANCER_PROPERTIES: readonly Property<LoadBalancer>[] = [
  { id: 'listeners', read: listPorts('application'), missing: 'fail', fix: formatCreateListener },
  { id: 'listeners', read: listPorts('further'), missing: 'warn', fix: formatCreateListener },
  { id: 'redirects', read: listPorts('none'), missing: 'warn', fix: formatCreateListener },
  {
    id: 'scheme',
    isExposure: true,
    read: ({ Scheme }) => listIf(Scheme === 'internet-facing', 'the scheme internet-facing'),
    missing: 'fail',
    extra: 'warn',
    fix: () =>
      'decide which scheme your users need. AWS cannot change a scheme, so create a load balancer in place of the wrong one, and name it in muster.yaml. Delete the old one only when nothing points to it',
  },
  {
    id: 'ipv6',
    read: ({ IpAddressType }, { app }) =>
      listIf(hasZone(app.traffic) && app.traffic.ipv6 && IpAddressType?.startsWith('dualstack'), 'IPv6 addresses'),
    missing: 'fail',
    fix: ({ standby }) =>
      `aws elbv2 set-ip-address-type --region ${standby.region} --load-balancer-arn ${standby.LoadBalancerArn} --ip-address-type dualstack # its subnets need IPv6 ranges and routes, and its security groups must admit IPv6`,
  },
];

const formatListenerChoice = ({ home, standby }: Pair<Listener>, setting: string): string =>
  `give port ${home.Port} in ${home.region} and ${standby.region} the stricter ${setting}, if your clients support it (Load Balancers in the EC2 console)`;

const LISTENER_PROPERTIES: readonly Property<Listener>[] = [
  {
    id: 'forwarding',
    read: ({ forwardedNames, ListenerArn }, { app }) =>
      ListenerArn === app.listener?.arn ? undefined : forwardedNames.map((name) => `a rule that forwards ${name}`),
    missing: 'fail',
    fix: ({ standby: { side } }) =>
      `let it forward to the application (Load Balancers in the EC2 console)${side === 'standby' ? ', or name it as listener in muster.yaml, so that a promote switches it' : ''}`,
  },
  {
    id: 'sign-in',
    // Skip the `listener` of muster.yaml. Its default rule does not reach the application until a promote switches it.
    read: ({ guardTypes, ListenerArn }, { app }) =>
      ListenerArn === app.listener?.arn ? undefined : guardTypes.map((type) => `the action ${type}`),
    missing: 'warn',
    extra: 'warn',
    fix: ({ home, standby }, kind) => {
      const [guarded, open] = kind === 'extra' ? [standby, home] : [home, standby];
      return `add that action to the rules in ${open.region}, if users must sign in there. To see it: aws elbv2 describe-rules --region ${guarded.region} --listener-arn ${guarded.ListenerArn}`;
    },
  },
  {
    id: 'mutual-tls',
    read: ({ MutualAuthentication }) => [{ name: 'mutual TLS', text: MutualAuthentication?.Mode ?? 'off' }],
    changed: 'warn',
    fix: (pair) => `${formatListenerChoice(pair, 'mode')}. Only verify keeps other clients out`,
  },
  {
    id: 'tls-policy',
    read: ({ SslPolicy = 'none' }) => [{ name: 'the security policy', text: SslPolicy }],
    changed: 'warn',
    fix: (pair) => formatListenerChoice(pair, 'security policy'),
  },
];

/**
 * Checks that a traffic target exists and has the configured zone id. Route 53 rejects an alias with a wrong zone id,
 * and a move may make that call after the database has already moved.
 */
async function checkTarget(context: CheckContext, side: Side): Promise<CheckOutcome | readonly CheckOutcome[]> {
  const { traffic } = context.app;
  const { target } = traffic[side];
  const balancer = await findTargetBalancer(context, side);
  if (balancer === undefined && (await isTargetGone(context, side))) {
    const fix = `correct ${getEntranceKey(context)}.${side}.target in muster.yaml: a load balancer that is created again gets a new name`;
    return fail(`no-target ${target}`, `no load balancer in ${context.app[side]} has the name ${target}`, fix);
  }
  if (!hasZone(traffic)) return balancer ? PASS : [];
  const { zoneId } = traffic[side];
  // For an API Gateway target, or a load balancer in another account, derive the zone id from the DNS name.
  const actualId = balancer?.CanonicalHostedZoneId ?? correctZoneId({ target, zoneId });
  if (actualId === zoneId) return balancer ? PASS : [];
  const fix = `write "zoneId: ${actualId}" under ${getEntranceKey(context)}.${side} in muster.yaml, and deploy Muster`;
  return fail(
    `zone-id ${side} ${zoneId}`,
    `${getEntranceKey(context)}.${side}.zoneId is ${zoneId}, but ${target} has the zone ${actualId}`,
    fix,
  );
}

/**
 * Returns whether a load balancer that was not found has been deleted, rather than being in another account. Another
 * account is unlikely if this account has the other region's target, and a load balancer for the services.
 */
async function isTargetGone(context: CheckContext, side: Side): Promise<boolean> {
  const { traffic, services } = context.app;
  if (parseLoadBalancerRegion(traffic[side].target) === undefined) return false;
  const otherSide = side === 'home' ? 'standby' : 'home';
  const hasGroups =
    services.some((service) => service[otherSide].targetGroupArn !== undefined) || context.app.listener !== undefined;
  if (hasGroups && !(await readAppBalancers(context, side)).some(Boolean)) return false;
  return (await findTargetBalancer(context, otherSide)) !== undefined;
}

/** Checks the state of a side's load balancers. Home's only warn, because they do not hinder a promote. */
async function checkStates(context: CheckContext, side: Side): Promise<readonly CheckOutcome[]> {
  const balancers = new Map(
    (await readEntranceBalancers(context, side)).flatMap((one) => (one ? [[one.LoadBalancerArn, one]] : [])),
  );
  return [...balancers].flatMap(([arn, { State, label, region }]) => {
    if (State?.Code !== 'failed' && State?.Code !== 'active_impaired') return [];
    const hasFailed = State.Code === 'failed';
    return (hasFailed && side === 'standby' ? fail : warn)(
      `${State.Code} ${arn}`,
      `${label} in ${region} ${hasFailed ? 'has failed' : 'lacks the resources to scale'}`,
      `read the reason in its State: aws elbv2 describe-load-balancers --region ${region} --load-balancer-arns ${arn}`,
    );
  });
}

export const loadBalancersCheck: ReadinessCheck = {
  id: 'load-balancers',
  title: 'Load balancers, their listeners and their zone ids',
  why: 'Users reach the standby only on the ports and addresses that they used at home. Route 53 refuses to move them with a wrong zoneId.',
  run: (context) =>
    checkEach(
      [
        () => checkEachSide((side) => checkTarget(context, side)),
        () => checkEachSide((side) => checkStates(context, side)),
        () =>
          comparePairs(
            context,
            readBalancerParts(context, (pair) => [pair]),
            BALANCER_PROPERTIES,
          ),
        () => comparePairs(context, readListenerPairs(context), LISTENER_PROPERTIES),
      ],
      (check) => check(),
    ),
};
