import { findDataEndpointKind, listHostNames, ZONE_PER_REGION_ADVICE } from '../../aws/data-endpoints.ts';
import { hasRegionCode, normalizeHostName } from '../../base/host-names.ts';
import type { Side } from '../../base/side.ts';
import {
  type CheckContext,
  type CheckOutcome,
  checkEach,
  fail,
  ignoreAbsent,
  markNotChecked,
  PASS,
  type ReadinessCheck,
  warn,
} from '../../checks/check.ts';
import { formatCountNouns } from '../../compute/kinds.ts';
import { checkEachService, readServiceContainers } from '../../compute/read-containers.ts';
import { findDatabaseNameSwitch, listSwitchesOfKind } from '../../drivers/switches.ts';
import { listCandidateGroupIds } from '../containers/caches.ts';
import { type HostedZone, listTargets, readHostedZones, ZONES_NOT_CHECKED_TEXT } from '../hosted-zones.ts';
import { readDatabase, readStandbyNetworks, readVpcId } from '../resources.ts';
import { checkSharedAddress, hasCacheAtHome } from './shared-address.ts';
import { checkWriterAddress } from './writer-address.ts';

/** The host names that the standby's tasks and instances use, and how they resolve there. */
interface StandbyView {
  /** The host names in the environment variables of the standby's services. */
  readonly usedHosts: readonly string[];
  /** Maps each name that is in use, or leads to a database, proxy or cache, to all the targets that it resolves to. */
  readonly targetsByName: ReadonlyMap<string, readonly string[]>;
}

async function readUsedHosts(context: CheckContext, side: Side): Promise<readonly string[]> {
  const services = await Promise.all(
    context.app.services.map((service) => readServiceContainers(context, service, side)),
  );
  return services
    .flatMap(({ containers }) => containers)
    .flatMap(({ environment }) => environment.flatMap(({ value }) => listHostNames(value)));
}

/**
 * Returns whether a database, proxy or cache endpoint is known to belong to this application, and not to another in the
 * account.
 */
async function isOwnEndpoint(context: CheckContext, side: Side, host: string): Promise<boolean> {
  const { app } = context;
  const kind = findDataEndpointKind(host, app[side]);
  if (kind === undefined) return false;
  if ((await readUsedHosts(context, side)).includes(host)) return true;
  if (host.split('.').slice(0, 2).includes(context.appName)) return true;
  if (kind === 'cache') {
    const ids = listCandidateGroupIds(host.replace(/\.cache\.amazonaws\..*/, ''));
    return (app.caches ?? []).some((cache) => ids.includes(cache[side].toLowerCase()));
  }
  const database = await ignoreAbsent(readDatabase(context, side));
  const ids = database ? [database.id, ...database.instances.map((instance) => instance.DBInstanceIdentifier)] : [];
  return ids.some((id) => host.startsWith(`${id.toLowerCase()}.`));
}

/**
 * Resolves the names as the standby does, and keeps those that it uses or that lead to a database, proxy or cache. A
 * zone can have 18,000 names, and all applications run this check at the same time.
 */
function resolveNames(
  { app: { home, standby } }: CheckContext,
  zones: readonly HostedZone[],
  usedHosts: readonly string[],
  vpcIds: readonly string[],
): StandbyView['targetsByName'] {
  const isEndpoint = (host: string): boolean => [home, standby].some((region) => findDataEndpointKind(host, region));
  const names = new Set([...usedHosts, ...zones.flatMap(({ setsByName }) => [...setsByName.keys()])]);

  const targetsByName = new Map<string, readonly string[]>();
  for (const name of names) {
    const targets = listTargets(zones, name, { region: standby, vpcIds });
    if (usedHosts.includes(name) || targets.some(isEndpoint)) targetsByName.set(name, targets);
  }
  return targetsByName;
}

/** Checks a DNS name that, seen from the standby, resolves to `endpoint` in the home region. */
async function checkName(
  context: CheckContext,
  { usedHosts, targetsByName }: StandbyView,
  name: string,
  endpoint: string,
): Promise<CheckOutcome> {
  const { home, standby } = context.app;
  const kind = findDataEndpointKind(endpoint, home);
  const isCounterpart = (host: string): boolean => {
    const otherKind = findDataEndpointKind(host, standby);
    return otherKind !== undefined && (otherKind === 'cache') === (kind === 'cache');
  };
  const report = (verdict: typeof fail, effect: string): CheckOutcome =>
    verdict(`own-name ${name}`, `${name} points to home’s ${kind} ${endpoint}${effect}`, ZONE_PER_REGION_ADVICE);
  if (usedHosts.includes(name))
    return targetsByName.get(name)?.some(isCounterpart)
      ? report(warn, ', or to the standby’s. Route 53 chooses, wherever the writer is')
      : report(fail, `, and the standby’s ${formatCountNouns(context.app)} use that name`);
  // Secrets and user data are not read, so a name may be in use although no variable has it.
  const usedTargets = usedHosts.flatMap((host) => [host, ...(targetsByName.get(host) ?? [])]);
  if (hasRegionCode(name, home) || usedTargets.includes(name) || usedTargets.some(isCounterpart)) return PASS;
  if (!(await isOwnEndpoint(context, 'home', endpoint)))
    return kind === 'database' ? PASS : markNotChecked(`whether it uses your own name for a ${kind} at home`);
  const counterparts = [...targetsByName.values()].flat().filter(isCounterpart);
  const hasStandbyName = (
    await Promise.all(counterparts.map((host) => isOwnEndpoint(context, 'standby', host)))
  ).includes(true);
  return report(
    hasStandbyName ? warn : fail,
    '. If the standby uses that name, it still connects to home after a promote',
  );
}

async function checkNames(context: CheckContext, usedHosts: readonly string[]): Promise<readonly CheckOutcome[]> {
  const { home, standby } = context.app;
  const { zones, isComplete } = await readHostedZones(context, usedHosts);
  const networks = zones.some(({ vpcs }) => vpcs) ? await readStandbyNetworks(context) : [];
  const vpcIds = (await Promise.all(networks.map((network) => readVpcId(context, network)))).flatMap((id) => id ?? []);
  const targetsByName = resolveNames(context, zones, usedHosts, vpcIds);

  const movedNames = listSwitchesOfKind(context.app, 'route53-name').map(({ record }) => normalizeHostName(record));
  const isAtHome = (host: string): boolean => findDataEndpointKind(host, home) !== undefined;
  const outcomes = await checkEach([...targetsByName], async ([name, targets]) => {
    const endpoint = targets.find(isAtHome);
    if (endpoint !== undefined && [name, ...targets].some((host) => movedNames.includes(host))) return PASS;
    if (endpoint !== undefined) return checkName(context, { usedHosts, targetsByName }, name, endpoint);
    const isUnresolved = isComplete && targets.length === 0 && usedHosts.includes(name);
    if (!isUnresolved || !listTargets(zones, name, { region: home, vpcIds: [] }).some(isAtHome)) return [];
    return fail(
      `unresolved ${name}`,
      `the standby’s ${formatCountNouns(context.app)} use ${name}, which only home’s VPC resolves`,
      ZONE_PER_REGION_ADVICE,
    );
  });

  const addressOutcomes = await checkSharedAddress(context, 'database', async () => {
    if (!isComplete || findDatabaseNameSwitch(context.app) !== undefined) return true;
    const hosts = [...targetsByName.values()].flat().filter((host) => findDataEndpointKind(host, standby) !== 'cache');
    return (await Promise.all(hosts.map((host) => isOwnEndpoint(context, 'standby', host)))).includes(true);
  });

  const cacheOutcomes = await checkSharedAddress(context, 'cache', async () => {
    const hasName = [...targetsByName].some(([name, targets]) =>
      targets.some((host) => findDataEndpointKind(host, movedNames.includes(name) ? home : standby) === 'cache'),
    );
    return !isComplete || hasName || !(await hasCacheAtHome(context));
  });

  return [
    ...outcomes,
    ...addressOutcomes,
    ...cacheOutcomes,
    isComplete ? PASS : markNotChecked(ZONES_NOT_CHECKED_TEXT),
  ];
}

export const databaseNamesCheck: ReadinessCheck = {
  id: 'database-names',
  title: 'Variables, DNS names and secrets that point to home’s database, proxy or cache, or to a reader',
  why: 'After a promote, the standby would still connect to home, or could not write. Muster changes no variable, it moves a DNS name only if `switches` has it, and a replicated secret has the same address in both regions.',
  run: async (context) => {
    const usedHosts = await readUsedHosts(context, 'standby');
    // Stop if the standby's variables could not be read. Otherwise an unused name would be a false finding until the
    // next hourly check.
    const readFailedOutcomes = await checkEachService(context, 'standby', async () => []);
    if (readFailedOutcomes.length > 0) return readFailedOutcomes;

    return checkEach([() => checkNames(context, usedHosts), () => checkWriterAddress(context)], (check) => check());
  },
};
