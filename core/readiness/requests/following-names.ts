import { listRecordNames } from '../../aws/alias.ts';
import type { ApplicationConfig } from '../../base/config/schema.ts';
import { hasLocationLabel, isWildcardName, normalizeHostName } from '../../base/host-names.ts';
import { SIDES } from '../../base/side.ts';
import { findSetsInZone, type HostedZone, isInZone } from '../hosted-zones.ts';
import { findZone, followName, isPublicZone, toPublicView } from '../staying-names.ts';

/**
 * Returns whether DNS sends a name's users wherever the entrance of `app` leads, in public or in a private zone. With
 * `isStrict`, neither a wildcard record nor a pair of its own counts, because previews and neighbours have those. Pure.
 */
export function isFollowingName(
  zones: readonly HostedZone[],
  app: ApplicationConfig,
  name: string,
  isStrict = false,
): boolean {
  if ([app.drill?.host, app.drill?.record].includes(name)) return false;

  const hasOwnRecord = !isWildcardName(name) && zones.some(({ setsByName }) => setsByName.has(name));
  if (isStrict && !hasOwnRecord) return false;
  // A wildcard record also answers for a region's own name that has no record, and so no users.
  if (hasLocationLabel(name) && !hasOwnRecord) return false;

  const publicView = toPublicView(zones, app);
  const privateZones = zones.filter((zone) => !isPublicZone(zone) && isInZone(name, zone.name));
  return [publicView, ...privateZones.map((zone) => [zone, ...publicView])].some((view) =>
    isFollowingInView(view, app, name, isStrict),
  );
}

function isFollowingInView(
  view: readonly HostedZone[],
  { traffic }: ApplicationConfig,
  name: string,
  isStrict: boolean,
): boolean {
  // A CDN has certificates of its own, and may send another host to the load balancer.
  if (followName(view, name).some((host) => host.endsWith('.cloudfront.net'))) return false;
  const movedNames = listRecordNames(traffic).map(normalizeHostName);
  const findRecordName = (host: string): string | undefined => findSetsInZone(findZone(view, host), host)[0]?.name;
  const isMoved = (host: string): boolean => movedNames.some((moved) => [host, findRecordName(host)].includes(moved));
  const hosts = followName(view, name, (set) => !isMoved(set.name) && set.routing !== 'weight 0');
  const hasOwnPair = SIDES.every((side) => hosts.includes(normalizeHostName(traffic[side].target)));
  const leadsElsewhere = hosts.some((host) => !isMoved(host) && findRecordName(host) === undefined);
  return (hasOwnPair && !isStrict) || (hosts.some(isMoved) && !leadsElsewhere);
}
