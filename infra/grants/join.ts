import { groupBy } from '../../core/base/group-by.ts';
import { type Grant, unique } from './grant.ts';

/** A shorter list keeps its own statement, so the roles of a small deployment read like the source. */
const MIN_RESOURCES_TO_JOIN = 16;

/** Returns the same rights in less text. */
export const joinGrants = (grants: readonly Grant[]): readonly Grant[] => joinLongLists(mergeSameStatements(grants));

/** Two rights may bring the same statement, each for its own resources. IAM takes a Sid once. */
function mergeSameStatements(grants: readonly Grant[]): readonly Grant[] {
  const merged = new Map<string, Grant>();
  for (const grant of grants) {
    const key = JSON.stringify({ ...grant, resources: undefined, wildcardReason: undefined, isReadOnly: undefined });
    const earlier = merged.get(key);
    merged.set(key, { ...earlier, ...grant, resources: unique([...(earlier?.resources ?? []), ...grant.resources]) });
  }
  return [...merged.values()];
}

/** Names a resource of several long lists once for each condition, in a statement like `SeeServicesAndSetServices`. */
function joinLongLists(grants: readonly Grant[]): readonly Grant[] {
  const longGrants = grants.filter(({ resources }) => resources.length >= MIN_RESOURCES_TO_JOIN);
  return grants.flatMap((grant) => {
    if (!longGrants.includes(grant)) return [grant];
    const peers = longGrants.filter(
      ({ conditions, isDeny }) =>
        isDeny === grant.isDeny && JSON.stringify(conditions) === JSON.stringify(grant.conditions),
    );
    const listGrantsOn = (resource: string): readonly Grant[] =>
      peers.filter((peer) => peer.resources.includes(resource));
    const resourcesBySid = groupBy(
      grant.resources.filter((resource) => listGrantsOn(resource)[0] === grant),
      (resource) =>
        listGrantsOn(resource)
          .map(({ sid }) => sid)
          .join('And'),
    );
    return [...resourcesBySid].map(([sid, resources]) => ({
      ...grant,
      sid,
      actions: unique(
        resources
          .slice(0, 1)
          .flatMap(listGrantsOn)
          .flatMap(({ actions }) => actions),
      ),
      resources,
    }));
  });
}
