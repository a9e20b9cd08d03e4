import { hasSharedAddresses, listRecordNames } from '../../aws/alias.ts';
import { hasRoomForEntrances, splitByEntrance } from '../../base/config/entrances.ts';
import type { ApplicationConfig } from '../../base/config/schema.ts';
import { servesBoth } from '../../base/config/serves.ts';
import { hasZone } from '../../base/config/traffic-zone.ts';
import { coversHost, isWildcardName, normalizeHostName } from '../../base/host-names.ts';
import {
  type CheckContext,
  type CheckOutcome,
  checkAt,
  checkEach,
  ignoreAbsent,
  markNotChecked,
  PASS,
  type ReadinessCheck,
  skip,
} from '../../checks/check.ts';
import { readLoadBalancerArns } from '../../checks/listeners.ts';
import { findLoadBalancer, type LoadBalancer, readForwarding } from '../../checks/load-balancers.ts';
import { readServiceTargetGroups } from '../../compute/read-containers.ts';
import { isServerless, isWorkerService } from '../../plan/capacity/capacity-calls.ts';
import { type HostedZone, readHostedZones, ZONES_NOT_CHECKED_TEXT } from '../hosted-zones.ts';
import {
  followName,
  isPublicZone,
  listStayingNames,
  listZoneIds,
  type StayingName,
  toPublicView,
} from '../staying-names.ts';

const GUIDE = 'docs/guides/names.md';
/** The most findings for one load balancer. A name for each customer would not fit in the ledger. */
const MAX_NAMES = 10;

/** How users reach the application at home. */
interface Survey {
  readonly zones: readonly HostedZone[];
  readonly isComplete: boolean;
  readonly staying: readonly StayingName[];
  /** For each entrance, home's target and the hosts that it leads to. */
  readonly targets: readonly (readonly string[])[];
  readonly targetGroups: readonly string[];
  /** True if a CDN, a gateway or a driver may send users to any load balancer. */
  readonly hasFront: boolean;
}

const getHost = ({ DNSName = '' }: Pick<LoadBalancer, 'DNSName'>): string => normalizeHostName(DNSName);
const getIdPrefix = (zoneId: string): string => `stays ${zoneId} `;

/** Returns why `validate` would refuse one more entrance. */
function findEntranceObstacle(app: ApplicationConfig): string | undefined {
  if (servesBoth(app)) return 'serves: both allows no further one';
  return hasRoomForEntrances(app.traffic) ? undefined : 'traffic.entrances is full';
}

function formatFix(app: ApplicationConfig, { targets }: Survey, { hosts, zone }: StayingName): string {
  const { traffic } = app;
  if (!isPublicZone(zone)) return `make it a CNAME to a public name that Muster moves: ${GUIDE}#internal-applications`;
  const index = targets.findIndex((chain) => chain.some((host) => hosts.includes(host)));
  if (!hasZone(traffic)) return `if users need it, send them through ${traffic.record}: ${GUIDE}`;
  // All names of an entrance are in one hosted zone.
  const isEntranceZone = splitByEntrance(traffic)[index]?.hostedZoneId === zone.id;
  const obstacle = findEntranceObstacle(app);
  if (!isEntranceZone && obstacle !== undefined)
    return `serve it through an entrance’s load balancers, and make it a CNAME to that entrance, because ${obstacle}: ${GUIDE}#several-entrances`;
  const key = isEntranceZone ? (index === 0 ? 'names' : `entrances.${index - 1}.names`) : 'entrances';
  return `add it to traffic.${key} in muster.yaml: ${GUIDE}#several-entrances`;
}

/** Reports the names that stay at one destination. A name that follows another of them moves when that one does. */
function reportNames(
  app: ApplicationConfig,
  survey: Survey,
  names: readonly StayingName[],
  label: string,
  isOmitted: boolean,
): readonly CheckOutcome[] {
  const all = new Set(names.map(({ name }) => name));
  const heads = names
    .filter(({ hosts }) => !hosts.some((host) => all.has(host)))
    .toSorted((a, b) => Number(isPublicZone(b.zone)) - Number(isPublicZone(a.zone)));
  return heads.slice(0, MAX_NAMES).map((entry, index) => {
    const { name, zone } = entry;
    const isStranded = isOmitted && isPublicZone(zone);
    const subject = isPublicZone(zone) ? name : `the private name ${name}`;
    const hasMore = index === MAX_NAMES - 1 && heads.length > MAX_NAMES;
    return {
      verdict: isStranded ? 'fail' : 'warn',
      id: `${getIdPrefix(zone.id)}${name}`,
      what: `${subject} points to ${label} in ${app.home}, and a promote does not move it${hasMore ? `, or ${heads.length - MAX_NAMES} more` : ''}`,
      fix: formatFix(app, survey, entry),
      leftBehind: {
        part: 'name',
        name,
        ...(isStranded && { isStranded }),
        ...(!isPublicZone(zone) && { isPrivate: true }),
        ...(hasMore && { unlistedCount: heads.length - MAX_NAMES }),
      },
    };
  });
}

function checkUnnamedBalancer(
  { app, isDiscovered }: CheckContext,
  balancer: LoadBalancer,
  { isComplete }: Survey,
): CheckOutcome {
  const id = `unnamed ${getHost(balancer)}`;
  if (!isComplete) return skip(id);
  const action =
    findEntranceObstacle(app) === undefined
      ? 'add their name to traffic.entrances in muster.yaml'
      : `send them through ${app.traffic.record}`;
  return {
    verdict: 'warn',
    id,
    what: `${balancer.label} serves the application, and no name ${isDiscovered ? 'in this account' : 'of muster.yaml'} points to it`,
    fix: `if it has users, ${action}: ${GUIDE}`,
    leftBehind: { part: 'load-balancer', name: balancer.LoadBalancerName },
  };
}

async function checkBalancer(
  context: CheckContext,
  survey: Survey,
  balancer: LoadBalancer,
): Promise<CheckOutcome | readonly CheckOutcome[]> {
  const { app } = context;
  const { hasFront, staying, targetGroups, targets, zones } = survey;
  const host = getHost(balancer);
  const isOmitted = !hasFront && balancer.Scheme === 'internet-facing' && !targets.flat().includes(host);
  const hasName = ({ setsByName }: HostedZone): boolean =>
    [...setsByName.values()].some((sets) => sets.some(({ target }) => target === host));
  if (isOmitted && !zones.some(hasName)) return checkUnnamedBalancer(context, balancer, survey);
  const leading = staying.filter(({ hosts }) => hosts.includes(host));
  if (leading.length === 0) return PASS;
  const { listGroups, ruleHosts } = await readForwarding(context, balancer);
  const ownGroups = targetGroups.length > 0 ? targetGroups : listRecordNames(app.traffic).flatMap(listGroups);
  const served = leading.filter(({ name, zone }) => {
    const covered = isWildcardName(name)
      ? ruleHosts.filter((one) => coversHost(name, one) && !zone.setsByName.has(one))
      : [];
    return [name, ...covered].flatMap(listGroups).some((arn) => ownGroups.includes(arn));
  });
  return [PASS, ...reportNames(app, survey, served, balancer.label, isOmitted)];
}

/** Warns of the API Gateways in the application's zones. Muster cannot read what they call, so they may be another's. */
function checkGateways(app: ApplicationConfig, survey: Survey): readonly CheckOutcome[] {
  const names = survey.staying.filter(({ hosts, zone }) =>
    hosts.some(
      (host) =>
        hasSharedAddresses(host) &&
        host.includes(`.${app.home}.`) &&
        (listZoneIds(app).includes(zone.id) || survey.targets.flat().includes(host)),
    ),
  );
  return [PASS, ...reportNames(app, survey, names, 'an API Gateway', false)];
}

/** Returns home's load balancers that have one of the hosts or of the target groups. */
async function readBalancers(
  context: CheckContext,
  hosts: readonly string[],
  targetGroups: readonly string[],
): Promise<readonly LoadBalancer[]> {
  const arns = await Promise.all(
    targetGroups.map((arn) => ignoreAbsent(readLoadBalancerArns(context.read, context.app.home, arn))),
  );
  const found = await Promise.all(
    [...hosts.filter((host) => !hasSharedAddresses(host)), ...arns.flat()].map((key) =>
      findLoadBalancer(context, 'home', (one) => one.LoadBalancerArn === key || getHost(one) === key),
    ),
  );
  return [...new Map(found.flatMap((one) => (one ? [[one.LoadBalancerArn, one]] : []))).values()];
}

/** A failed read ends this check as unknown, so readiness keeps the earlier findings while home or Route 53 is lost. */
async function checkEntrances(context: CheckContext): Promise<readonly CheckOutcome[]> {
  const { app, fleet } = context;
  const [{ zones, isComplete, notCheckedIds }, groupsByService] = await Promise.all([
    readHostedZones(context, [], { isPublicFirst: true }),
    Promise.all(app.services.map((service) => readServiceTargetGroups(context, service, 'home'))),
  ]);
  const targetGroups = groupsByService.flatMap((groups) => groups ?? []);
  const targets = splitByEntrance(app.traffic).map(({ home }) =>
    followName(toPublicView(zones, app), normalizeHostName(home.target)),
  );
  const balancers = await readBalancers(context, targets.flat(), targetGroups);
  const hasFront =
    !hasZone(app.traffic) || !targets.every((hosts) => balancers.some((one) => hosts.includes(getHost(one))));

  // Keep only the names that can be reported, because all applications hold theirs at the same time.
  const balancerHosts = balancers.map(getHost);
  const staying = listStayingNames(zones, app, Object.values(fleet)).filter(({ hosts }) =>
    hosts.some((host) => balancerHosts.includes(host) || hasSharedAddresses(host)),
  );
  const survey = { zones, isComplete, staying, targets, targetGroups, hasFront };
  // A gateway reaches an internal load balancer through a VPC link.
  const mayUseGateway =
    targets.flat().some(hasSharedAddresses) || balancers.some(({ Scheme }) => Scheme === 'internal');
  const notCheckedServices = app.services.filter(
    (service, index) =>
      (groupsByService[index] === undefined || targetGroups.length === 0) &&
      !isWorkerService(service) &&
      !isServerless(service),
  );
  return [
    ...(await checkEach(balancers, (balancer) => checkBalancer(context, survey, balancer))),
    ...(mayUseGateway ? checkGateways(app, survey) : []),
    ...notCheckedIds.map(
      (id): CheckOutcome => ({ verdict: 'pass', notChecked: ZONES_NOT_CHECKED_TEXT, skippedIdPrefix: getIdPrefix(id) }),
    ),
    ...notCheckedServices.map(({ name }) =>
      markNotChecked(`further load balancers of ${name}, whose target group is not known`),
    ),
  ];
}

export const entrancesCheck: ReadinessCheck = {
  id: 'entrances',
  title: 'Names and load balancers that a promote does not move',
  why: 'A promote stops the services at home, and these users stay there.',
  run: (context) => checkAt({ side: 'home' }, () => checkEntrances(context)),
};
