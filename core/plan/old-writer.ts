import type { ApplicationConfig } from '../base/config/schema.ts';
import type { Controller } from '../base/controllers.ts';
import { isNotFound } from '../base/observed.ts';
import { formatRefusal } from '../base/refusals.ts';
import { findDispute } from '../data/dispute.ts';
import { findNewestData, type NewestDataFacts } from '../data/newest-data.ts';
import { listSwitchesOfKind } from '../drivers/switches.ts';
import { getRegionPlacement, isRegionLost, type Placement } from './placement.ts';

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
  if (name !== undefined) return `The name ${name.record} leads to ${region}`;
  return dns.known && dns.value.includes(region) ? `Users are sent to ${region}` : undefined;
}

/**
 * Describes how users' writes reach the database that no longer replicates from the writer. Undefined if they cannot.
 * Pure.
 */
export function findOldWriterUse(placement: Placement, app: ApplicationConfig): string | undefined {
  const region = findPartedRegion(placement);
  if (region === undefined || isRegionLost(placement, region)) return undefined;
  const { cluster, frontDoor, services, showsPage } = getRegionPlacement(placement, region);
  if (isNotFound(cluster) || (cluster?.known && cluster.value.isDown)) return undefined;
  const answer = frontDoor.known ? frontDoor.value.result : undefined;
  // A desired count above 0 also counts as serving. Probes may miss tasks that another tool restarts after each fence.
  const hasTasks = Object.values(services).some((service) => service.known && service.value.desired > 0);
  const isServing = answer !== 'fenced' && !(showsPage?.known && showsPage.value) && (answer === 'ok' || hasTasks);
  const noUsers = { known: true, value: [], at: placement.at } as const;
  return findRouteToDatabase(isServing ? placement : { ...placement, dns: noUsers }, app, region);
}

/** Returns what people must know and do while users write to the old database, or undefined if they do not. Pure. */
export function describeTwoWriters(
  placement: Placement,
  app: ApplicationConfig,
  facts: NewestDataFacts & { readonly application: string },
  controllers: readonly Controller[] = [],
): { readonly says: string; readonly next: string } | undefined {
  const use = findOldWriterUse(placement, app);
  if (use === undefined) return undefined;
  const { holder } = findNewestData(app, facts);
  const says = `${use}. The databases in ${app.home} and ${app.standby} both take writes, and neither gets those of the other.`;
  if (holder === 'home' || holder === 'standby') {
    const command = `/dr ${holder === 'home' ? 'failback' : 'promote'} ${facts.application}`;
    const tools = new Set(controllers.flatMap(({ tool, region }) => (region === app[holder] ? [] : tool)));
    const toolsText = tools.size === 0 ? '' : ` (probably ${[...tools].join(' and ')})`;
    const next = `The database in ${app[holder]} has the newest data. Delete nothing. Stop the tool or person that set this back${toolsText}. Then lead users there: \`${command}\`.`;
    return { says, next };
  }
  // A standby that was detached by accident does not count as a second writer while no user reaches it.
  if (facts.lastWriter?.side !== 'standby' && findRouteToDatabase(placement, app, app.standby) === undefined)
    return undefined;
  const dispute = findDispute(app, facts);
  return {
    says,
    next: dispute ? formatRefusal(dispute) : `Delete nothing, and type \`/dr status ${facts.application}\`.`,
  };
}
