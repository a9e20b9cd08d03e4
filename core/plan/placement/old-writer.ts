import type { ApplicationConfig } from '../../base/config/schema.ts';
import type { Controller } from '../../base/controllers.ts';
import { isNotFound } from '../../base/observed.ts';
import { formatRefusal } from '../../base/refusals.ts';
import { takesNoWrites } from '../../data/database-state.ts';
import { type DisputeFacts, findDispute } from '../../data/dispute.ts';
import { findNewestData } from '../../data/newest-data.ts';
import { listSwitchesOfKind } from '../../drivers/switches.ts';
import { listNamesLeftAtHome } from './main-dns.ts';
import { getRegionPlacement, isRegionLost, type Placement } from './placement.ts';
import { isStandbyWriterUsed, toStandbyUse } from './standby-use.ts';

/**
 * Returns the region whose database no longer replicates from the writer. Undefined if it still does, or if RDS cannot
 * be read.
 */
export function findPartedRegion({ regions, writer }: Placement): string | undefined {
  if (writer?.known !== true || !writer.value.hasNoFollower) return undefined;
  return Object.keys(regions).find((region) => region !== writer.value.region);
}

/** Describes the DNS name or traffic routing that points at a region's database, whether or not tasks run there. */
export function findRouteToDatabase(placement: Placement, app: ApplicationConfig, region: string): string | undefined {
  const { dns, switches } = placement;
  const name = listSwitchesOfKind(app, 'route53-name').find((candidate) => {
    const observed = switches?.[candidate.name];
    return observed?.known === true && observed.value.leadsTo.includes(region);
  });
  if (name !== undefined) return `The name ${name.record} points to ${region}`;
  if (!dns.known || !dns.value.includes(region)) return undefined;
  const names = region === app.home ? listNamesLeftAtHome(placement, app.standby) : [];
  return `Users ${names.length === 0 ? '' : `of ${names.join(', ')} `}are sent to ${region}`;
}

/**
 * Describes how users' writes reach the database that no longer replicates from the writer. Undefined if they cannot.
 * Pure.
 */
export function findOldWriterUse(placement: Placement, app: ApplicationConfig): string | undefined {
  const region = findPartedRegion(placement);
  if (region === undefined || isRegionLost(placement, region)) return undefined;
  const { answeringEntrance, cluster, frontDoor, services, showsPage } = getRegionPlacement(placement, region);
  if (isNotFound(cluster) || (cluster?.known && takesNoWrites(cluster.value))) return undefined;
  const answer = frontDoor.known ? frontDoor.value.result : undefined;
  // A desired count above 0 also counts as serving. Probes may miss tasks that another tool restarts after each fence.
  const hasTasks = Object.values(services).some((service) => service.known && service.value.desired > 0);
  const isMainOpen = answer !== 'fenced' && !(showsPage?.known && showsPage.value);
  // A load balancer may answer by itself, as with a redirect, so stopped services overrule a further entrance.
  const isStopped = !hasTasks && app.services.length > 0 && Object.values(services).every(({ known }) => known);
  const isServing = (isMainOpen && (answer === 'ok' || hasTasks)) || (answeringEntrance?.mayServe && !isStopped);
  const noUsers = { known: true, value: [], at: placement.at } as const;
  return findRouteToDatabase(isServing ? placement : { ...placement, dns: noUsers }, app, region);
}

export const formatTwoWriters = (use: string, { home, standby }: ApplicationConfig): string =>
  `${use}. The databases in ${home} and ${standby} both take writes, and neither gets those of the other.`;

/** Describes what runs at home beside a separate database while the standby is in use. Undefined if nothing is seen to. */
export function findWorkBesideOldWriter(placement: Placement, app: ApplicationConfig): string | undefined {
  if (findPartedRegion(placement) !== app.home || !isStandbyWriterUsed(placement, app)) return undefined;
  const { cluster, services, workers } = getRegionPlacement(placement, app.home);
  if (isNotFound(cluster) || (cluster?.known && takesNoWrites(cluster.value))) return undefined;
  if (Object.values(services).some((service) => service.known && service.value.desired > 0))
    return `Services run in ${app.home} and in ${app.standby}`;
  return Object.values(workers).some((worker) => worker.known && worker.value.isEnabled)
    ? `Workers still run in ${app.home}`
    : undefined;
}

/** Returns what people must know and do while both databases are written to, or undefined if they are not. Pure. */
export function describeTwoWriters(
  placement: Placement,
  app: ApplicationConfig,
  facts: DisputeFacts,
  controllers: readonly Controller[] = [],
): { readonly says: string; readonly next: string } | undefined {
  const dispute = findDispute(app, { ...toStandbyUse(placement, app), ...facts });
  // After Muster's own promote, the fence stops what runs at home, and reports if it cannot.
  const isMovedByHand = dispute !== undefined && facts.lastWriter?.side !== 'standby';
  const work = isMovedByHand ? findWorkBesideOldWriter(placement, app) : undefined;
  const use = findOldWriterUse(placement, app) ?? work;
  if (use === undefined) return undefined;
  const { holder } = findNewestData(app, facts);
  const says = formatTwoWriters(use, app);
  if (holder === 'home' || holder === 'standby') {
    const command = `/dr ${holder === 'home' ? 'failback' : 'promote'} ${facts.application}`;
    const tools = new Set(controllers.flatMap(({ tool, region }) => (region === app[holder] ? [] : tool)));
    const toolsText = tools.size === 0 ? '' : ` (probably ${[...tools].join(' and ')})`;
    const next = `The database in ${app[holder]} has the newest data. Delete nothing. Stop the tool or person that set this back${toolsText}. Then send users there: \`${command}\`.`;
    return { says, next };
  }
  // A standby that was detached by accident does not count as a second writer while nothing uses it.
  const isStandbyUsed = work !== undefined || findRouteToDatabase(placement, app, app.standby) !== undefined;
  if (facts.lastWriter?.side !== 'standby' && !isStandbyUsed) return undefined;
  return {
    says,
    next: dispute ? formatRefusal(dispute) : `Delete nothing, and type \`/dr status ${facts.application}\`.`,
  };
}
