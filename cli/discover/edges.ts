import { dedupeNonEmpty } from './attributes.ts';
import { findAnsweringRecordSets, listNamesLeadingTo, listPublicRecords } from './chains.ts';
import type { EdgeService, Inventory, LoadBalancer } from './inventory.ts';
import { createLookup, memoize } from './lookup.ts';
import { formatNameList } from './write/yaml.ts';

/** Returns the distributions and accelerators that were read, plus those inferred from DNS records that point to them. */
const listEdges = memoize((inventory: Inventory): readonly EdgeService[] => {
  const listedEdges = inventory.edges ?? [];
  const hosts = new Set(listedEdges.flatMap((edge) => [edge.host, ...edge.aliases]));
  const inferredEdges = dedupeNonEmpty(listPublicRecords(inventory).map((record) => record.target)).flatMap(
    (host): EdgeService[] => {
      const isAccelerator = host.endsWith('.awsglobalaccelerator.com');
      if (hosts.has(host) || !(isAccelerator || host.endsWith('.cloudfront.net'))) return [];
      return [
        { kind: isAccelerator ? 'accelerator' : 'cloudfront', host, aliases: [], origins: [], hasOriginGroup: false },
      ];
    },
  );
  return [...listedEdges, ...inferredEdges];
});

/** Returns whether a distribution or accelerator exists whose origins or endpoint groups are unknown. */
export const hasUnknownEdge = (inventory: Inventory, kind: EdgeService['kind']): boolean =>
  listEdges(inventory).some((edge) => edge.kind === kind && edge.origins.length === 0 && !edge.endpointGroups);

const listNamesOfEdge = (inventory: Inventory, { host, aliases }: EdgeService): readonly string[] =>
  dedupeNonEmpty([...[host, ...aliases].flatMap((name) => listNamesLeadingTo(inventory, name)), ...aliases]);

/** Returns the DNS names that lead to CloudFront or Global Accelerator. Moving such a name would bypass that service. */
export const listEdgeNames = memoize(
  (inventory: Inventory): ReadonlySet<string> =>
    new Set(listEdges(inventory).flatMap((edge) => [edge.host, ...listNamesOfEdge(inventory, edge)])),
);

const findEdgesByTarget = createLookup<EdgeService>(({ origins, endpointGroups = [] }) => [
  ...origins,
  ...endpointGroups.flatMap(({ endpointIds }) => endpointIds),
]);

export const isBehindEdge = (inventory: Inventory, { host, arn }: LoadBalancer): boolean =>
  findEdgesByTarget(listEdges(inventory), [host, arn]).length > 0;

const findEdgesByMainOrigin = createLookup<EdgeService>((edge) => edge.defaultOrigin ?? edge.origins);

interface CloudFrontSite {
  readonly host: string;
  /** The record was seen to be the distribution's default origin. */
  readonly isDefaultOrigin: boolean;
}

/** Returns the host names of the distributions that use a record as origin. Ignores an origin for only some paths. */
export const listCloudFrontSites = (inventory: Inventory, record: string): readonly CloudFrontSite[] =>
  findEdgesByMainOrigin(listEdges(inventory), [record, ...listNamesLeadingTo(inventory, record)]).flatMap((edge) =>
    listNamesOfEdge(inventory, edge).map((host) => ({ host, isDefaultOrigin: edge.defaultOrigin !== undefined })),
  );

/**
 * Returns a note for each distribution, and for each accelerator that Muster does not move. `movedNames` holds the
 * drafted DNS names, the names that point to them, and the hosts of the drafted accelerators.
 */
export function listEdgeNotes(inventory: Inventory, movedNames: ReadonlySet<string>): readonly string[] {
  return listEdges(inventory)
    .filter(({ kind, host }) => kind !== 'accelerator' || !movedNames.has(host))
    .map((edge) => {
      const names = listNamesOfEdge(inventory, edge);
      const service = edge.kind === 'accelerator' ? 'Global Accelerator' : 'CloudFront';
      const subject =
        names.length === 0
          ? `${service} ${edge.host} receives users`
          : `${formatNameList(names)} ${names.length === 1 ? 'points' : 'point'} to ${service} (${edge.host})`;
      if (edge.kind === 'accelerator')
        return `${subject}, and ${edge.endpointGroups === undefined ? 'its endpoint groups were not read' : 'no listener of it was seen with an endpoint group in both regions'}. With a group in each, write traffic.strategy: accelerator (docs/start/traffic.md#the-traffic-strategy-accelerator). With another strategy, a promote would replace the accelerator's alias by a load balancer`;
      return `${subject}${formatOriginAdvice(edge, (host) => movedNames.has(findAnsweringRecordSets(inventory, host)[0]?.name ?? host))}`;
    });
}

function formatOriginAdvice(
  { origins, hasOriginGroup, sendsHeaders }: EdgeService,
  isMoved: (host: string) => boolean,
): string {
  const advice =
    'give the application one origin whose name is a Route 53 record, such as origin.example.com, and write that name in traffic.record';
  if (origins.length === 0)
    return `, which Muster does not change. Its origins were not read. To move its users, ${advice}`;
  const [movedOrigins, unmovedOrigins] = [origins.filter(isMoved), origins.filter((host) => !isMoved(host))];
  return [
    movedOrigins.length === 0
      ? ''
      : `. Muster moves its origin ${formatNameList(movedOrigins)}, and leaves the distribution as it is`,
    unmovedOrigins.length === 0
      ? ''
      : `. No record that Muster moves decides its origins ${formatNameList(unmovedOrigins)}: a promote does NOT move these users`,
    sendsHeaders && movedOrigins.length > 0
      ? '. It adds headers to its requests: if the load balancers demand them, set verify.headers (docs/guides/cloudfront.md)'
      : '',
    hasOriginGroup ? '. Its origin group fails over by itself, and only for GET, HEAD and OPTIONS' : '',
    movedOrigins.length === 0 ? `. To move them, ${advice}` : '',
  ].join('');
}
