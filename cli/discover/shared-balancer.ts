import { matchesHostPattern } from '../../core/base/host-names.ts';
import { findServicesBehind, findTargetGroupsByArn, listTargetGroupArnsBehind } from './balancers.ts';
import { findDatabasesNamedAfter } from './database.ts';
import type { Inventory, TargetGroup } from './inventory.ts';
import { memoize } from './lookup.ts';
import { toConfigKey } from './names.ts';

/** DNS names that are switched between regions together, and the target groups in home that they route to. */
export interface DnsNameGroup<T> {
  readonly names: readonly T[];
  readonly targetGroupArns: readonly string[];
}

/**
 * Splits the DNS names of one load balancer by application. Two names belong to different applications if listener
 * rules route them to different target groups, and they also have different ECS clusters or databases named after them.
 */
export function splitByApplication<T extends { readonly record: string }>(
  names: readonly T[],
  balancerArn: string | undefined,
  inventory: Inventory,
): readonly DnsNameGroup<T>[] {
  const groupArns = balancerArn === undefined ? [] : listTargetGroupArnsBehind(balancerArn, inventory.home);
  const targetGroups = findTargetGroupsByArn(inventory.home.targetGroups.items, groupArns);
  const parts = names.reduce<readonly DnsNameGroup<T>[]>((groups, name) => {
    const part = { names: [name], targetGroupArns: listGroupArnsForHost(name.record, targetGroups) };
    const overlapping = groups.filter((group) => hasOverlap(group.targetGroupArns, part.targetGroupArns));
    return [...groups.filter((group) => !overlapping.includes(group)), mergeGroups([...overlapping, part])];
  }, []);
  // Sort the name groups with a database first, so that the other groups can be merged into them.
  const sortedParts = parts.toSorted(
    (group, other) => Number(hasOwnDatabase(other, inventory)) - Number(hasOwnDatabase(group, inventory)),
  );
  const separateGroups: DnsNameGroup<T>[] = [];
  for (const part of sortedParts) {
    const [group, ...others] = separateGroups.filter((group) => !areSeparateApplications(group, part, inventory));
    // A name group that could belong to several applications stays separate, so that the user decides.
    if (group === undefined || others.length > 0) separateGroups.push(part);
    else separateGroups.splice(separateGroups.indexOf(group), 1, mergeGroups([group, part]));
  }
  return separateGroups.length > 1 ? separateGroups : [{ names, targetGroupArns: groupArns }];
}

/** Returns the target groups whose listener rules match a host name, or else the groups without a host condition. */
function listGroupArnsForHost(host: string, targetGroups: readonly TargetGroup[]): readonly string[] {
  const matchingGroups = targetGroups.filter((group) =>
    group.hosts?.some((pattern) => matchesHostPattern(pattern, host)),
  );
  const groupsWithoutHost = targetGroups.filter((group) => (group.hosts ?? []).length === 0);
  return (matchingGroups.length > 0 ? matchingGroups : groupsWithoutHost).map((group) => group.arn);
}

function areSeparateApplications<T extends { readonly record: string }>(
  group: DnsNameGroup<T>,
  other: DnsNameGroup<T>,
  inventory: Inventory,
): boolean {
  const [database, otherDatabase] = [group, other].map((group) => findDatabaseByHosts(group, inventory));
  if (database !== undefined && otherDatabase !== undefined) return database !== otherDatabase;
  const [clusters = [], otherClusters = []] = [group, other].map((group) => listEcsClusters(group, inventory));
  return clusters.length > 0 && otherClusters.length > 0 && !hasOverlap(clusters, otherClusters);
}

const hasOwnDatabase = (group: DnsNameGroup<{ readonly record: string }>, inventory: Inventory): boolean =>
  findDatabaseByHosts(group, inventory) !== undefined;

/** Returns the global cluster that is named after a group's host names, if there is exactly one. */
const findDatabaseByHosts = memoize(
  ({ names }: DnsNameGroup<{ readonly record: string }>, inventory: Inventory): string | undefined => {
    const globalClusters = names.flatMap(({ record }) =>
      findDatabasesNamedAfter([toConfigKey(record.split('.')[0] ?? record)], inventory).map(
        (draft) => draft.globalCluster,
      ),
    );
    return new Set(globalClusters).size === 1 ? globalClusters[0] : undefined;
  },
);

const listEcsClusters = ({ targetGroupArns }: DnsNameGroup<unknown>, { home }: Inventory): readonly string[] =>
  findServicesBehind(home.services.items, targetGroupArns).map((service) => service.cluster);

const hasOverlap = (first: readonly string[], other: readonly string[]): boolean =>
  first.some((each) => other.includes(each));

function mergeGroups<T>(groups: readonly DnsNameGroup<T>[]): DnsNameGroup<T> {
  return {
    names: groups.flatMap((part) => part.names),
    targetGroupArns: [...new Set(groups.flatMap((part) => part.targetGroupArns))],
  };
}
