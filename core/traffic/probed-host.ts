import { hasSharedAddresses, listRecordNames } from '../aws/alias.ts';
import { isTargetInSourceRegion, type RecordSetSummary } from '../aws/record-sets.ts';
import { splitByEntrance } from '../base/config/entrances.ts';
import { parseLoadBalancerRegion } from '../base/config/regions.ts';
import { hasRegionCode, normalizeHostName, removeLocationLabels } from '../base/host-names.ts';
import { SIDES, type Side } from '../base/side.ts';
import { addPlace, type CheckContext, type CheckOutcome, skip, warn } from '../checks/check.ts';
import { getTargetTerm } from '../checks/file-terms.ts';

/** A target whose users a health check decides about. */
export interface GuardedTarget {
  readonly side: Side;
  readonly target: string;
}

export interface HealthCheckProbe {
  readonly id: string;
  /** Empty if the health check probes an IP address, or no endpoint at all. */
  readonly host: string;
  readonly isDisabled: boolean;
  /** Empty if Muster cannot tell which region the health check is meant for. */
  readonly guarded: readonly GuardedTarget[];
}

/** Returns the targets of the record sets that use a health check. A maintenance page belongs to no region. */
export function listGuardedTargets(
  { app: { traffic }, wholeTraffic = traffic }: CheckContext,
  id: string,
  sets: readonly RecordSetSummary[],
): readonly GuardedTarget[] {
  if ('homeCheckId' in traffic && traffic.homeCheckId === id)
    return [{ side: 'home', target: normalizeHostName(wholeTraffic.home.target) }];
  const findSide = ({ target }: RecordSetSummary): Side | undefined =>
    SIDES.find((side) => isTargetInSourceRegion(target, { home: traffic[side] }));
  // A set that people have pointed at the standby keeps home's health check for the failback.
  const mayBeMoved = ({ name, routing }: RecordSetSummary): boolean =>
    routing !== 'failover SECONDARY' && !sets.some((other) => other.name === name && findSide(other) === 'home');
  return sets.flatMap((set) => {
    const side = set.healthCheckId === id ? findSide(set) : undefined;
    return side === undefined || mayBeMoved(set) ? [] : [{ side, target: set.target }];
  });
}

const listTargets = ({ app, wholeTraffic = app.traffic }: CheckContext, side: Side): readonly string[] =>
  splitByEntrance(wholeTraffic).map((entrance) => normalizeHostName(entrance[side].target));

/**
 * Returns the region whose health a host shows, or undefined if that is in doubt. Every host at home fails with home. In
 * the standby, only the application's own hosts count, because another one may be a monitor that reports on home.
 */
function findProbedRegion(context: CheckContext, host: string): string | undefined {
  const { app } = context;
  const side = SIDES.find((one) => listTargets(context, one).includes(host));
  const knownRegion = side === undefined ? parseLoadBalancerRegion(host) : app[side];
  if (knownRegion !== undefined) return knownRegion;
  if (!hasRegionCode(host, app.standby)) return hasRegionCode(host, app.home) ? app.home : undefined;
  const isApplicationHost = hasSharedAddresses(host)
    ? hasSharedAddresses(app.traffic.standby.target)
    : listRecordNames(app.traffic).map(removeLocationLabels).includes(removeLocationLabels(host));
  return isApplicationHost && !hasRegionCode(host, app.home) ? app.standby : undefined;
}

/** A gateway serves no API under its custom domain's target, so a health check of that name would always fail. */
const formatHostToProbe = ({ app }: CheckContext, { side, target }: GuardedTarget): string =>
  hasSharedAddresses(target)
    ? `the stage’s own URL (API_ID.execute-api.${app[side]}.amazonaws.com, with /STAGE before the path)`
    : target;

/** `guarded` has at most one target for each side. */
function formatProbeFix(context: CheckContext, id: string, guarded: readonly GuardedTarget[]): string {
  const { app } = context;
  const [first, second] = guarded;
  if (first === undefined)
    return 'point it at a host that always reaches the one region or page that it is meant to check. For API Gateway, that is the stage’s own URL';
  if (second !== undefined) {
    const hosts = guarded.map((one) => `in ${app[one.side]} it must probe ${formatHostToProbe(context, one)}`);
    return `give each region’s record sets their own health check: ${hosts.join(', and ')}. Wait until a new check passes before you attach it`;
  }
  const caution = `make sure that this name passes the check, or Route 53 takes users from ${app[first.side]}`;
  return hasSharedAddresses(first.target)
    ? `point it at ${formatHostToProbe(context, first)}. First ${caution}`
    : `aws route53 update-health-check --health-check-id ${id} --fully-qualified-domain-name ${first.target} # first ${caution}`;
}

/** Keeps the earlier findings about a health check that could not be read. */
export const skipProbeFindings = (id: string): readonly CheckOutcome[] =>
  ['asks-own-name', 'asks-other-balancer', 'probes-other-region'].map((kind) => skip(`${kind} ${id}`));

/** Warns if a health check does not probe the region whose users it decides about. Pure. */
export function checkProbedHost(
  context: CheckContext,
  probe: HealthCheckProbe,
  sets: readonly RecordSetSummary[],
): readonly CheckOutcome[] {
  const { app, isIntendedInStandby } = context;
  const { id, host, isDisabled } = probe;
  const guarded = SIDES.flatMap((side) => probe.guarded.find((one) => one.side === side) ?? []);
  const fix = formatProbeFix(context, id, guarded);
  if (listRecordNames(app.traffic).map(normalizeHostName).includes(host)) {
    const what = `the health check ${id} probes ${host}, the name that it decides about: users would change region every 1 to 3 minutes`;
    return [warn(`asks-own-name ${id}`, what, fix)];
  }
  const region = findProbedRegion(context, host);
  const misled = guarded.find(({ side }) => app[side] !== region);
  const isShared = guarded.length > 1;
  if (misled === undefined || (region === undefined && !isShared)) return checkProbedLoadBalancer(context, probe, sets);
  if (isDisabled) return [];
  const findingId = `probes-other-region ${id}`;
  // A promote removes the health check from home's record sets, so the remaining sets do not show all of its uses.
  if (isIntendedInStandby) return [skip(findingId)];
  const what = isShared
    ? `the record sets of both regions depend on the health check ${id}: they fail together, so Route 53 cannot fail over`
    : `the health check ${id} decides about the users of ${app[misled.side]}, but probes ${host} in ${region}: Route 53 may keep users in a failed region`;
  return [addPlace(isShared ? {} : { side: misled.side }, warn(findingId, what, fix))];
}

/**
 * Warns if a health check probes an unknown load balancer, as happens when a recreated one gets a new name. Skipped if
 * the traffic target is not a load balancer, because any load balancer could be behind it.
 */
function checkProbedLoadBalancer(
  context: CheckContext,
  { id, host, guarded }: HealthCheckProbe,
  sets: readonly RecordSetSummary[],
): readonly CheckOutcome[] {
  const region = parseLoadBalancerRegion(host);
  const ownTargets = SIDES.map((side) => ({ side, target: normalizeHostName(context.app.traffic[side].target) }));
  const intended = [...guarded, ...ownTargets].find(({ target }) => parseLoadBalancerRegion(target) === region);
  if (region === undefined || intended === undefined) return [];
  // Several entrances may share a health check, which probes only one of their load balancers.
  if (listTargets(context, intended.side).includes(host) || sets.some(({ target }) => target === host)) return [];
  const what = `the health check ${id} probes ${host}, which is no ${getTargetTerm(context)}: if that is gone, Route 53 keeps users away from a healthy ${region}`;
  return [warn(`asks-other-balancer ${id}`, what, formatProbeFix(context, id, [intended]))];
}
