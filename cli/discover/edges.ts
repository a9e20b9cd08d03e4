import { dedupeNonEmpty } from './attributes.ts';
import { findAnsweringRecordSets, listNamesLeadingTo, listPublicRecords } from './chains.ts';
import type { EdgeService, Inventory } from './inventory.ts';
import { createLookup, memoize } from './lookup.ts';
import { formatNameList } from './yaml.ts';

/** Returns the distributions and accelerators that were read, and those that only a record shows. */
const listEdges = memoize((inventory: Inventory): readonly EdgeService[] => {
  const listedEdges = inventory.edges ?? [];
  const hosts = new Set(listedEdges.map((edge) => edge.host));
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

const listNamesOfEdge = (inventory: Inventory, { host, aliases }: EdgeService): readonly string[] =>
  dedupeNonEmpty([...listNamesLeadingTo(inventory, host), ...aliases]);

/** The names that lead to CloudFront or Global Accelerator. A move of one would take it away from there. */
export const listEdgeNames = memoize(
  (inventory: Inventory): ReadonlySet<string> =>
    new Set(listEdges(inventory).flatMap((edge) => listNamesOfEdge(inventory, edge))),
);

const findEdgesByOrigin = createLookup<EdgeService>((edge) => edge.origins);

export const listCloudFrontSiteNames = (inventory: Inventory, record: string): readonly string[] =>
  findEdgesByOrigin(listEdges(inventory), [record, ...listNamesLeadingTo(inventory, record)]).flatMap((edge) =>
    listNamesOfEdge(inventory, edge),
  );

/** Returns a note for each distribution and accelerator. `movedNames` has the drafted names, those that follow them, and drafted accelerators. */
export function listEdgeNotes(inventory: Inventory, movedNames: ReadonlySet<string>): readonly string[] {
  return listEdges(inventory)
    .filter(({ kind, host }) => kind !== 'accelerator' || !movedNames.has(host))
    .map((edge) => {
      const names = listNamesOfEdge(inventory, edge);
      const service = edge.kind === 'accelerator' ? 'Global Accelerator' : 'CloudFront';
      const subject =
        names.length === 0
          ? `${service} ${edge.host} receives users`
          : `${formatNameList(names)} ${names.length === 1 ? 'leads' : 'lead'} to ${service} (${edge.host})`;
      if (edge.kind === 'accelerator')
        return `${subject}, and no listener of it was seen with an endpoint group in both regions. Only Terraform state shows those. Write traffic.strategy: accelerator (docs/start/traffic.md#the-traffic-strategy-accelerator). With another strategy, a promote would replace the accelerator's alias by a load balancer`;
      return `${subject}${formatOriginAdvice(edge, (host) => movedNames.has(findAnsweringRecordSets(inventory, host)[0]?.name ?? host))}`;
    });
}

function formatOriginAdvice({ origins, hasOriginGroup }: EdgeService, isMoved: (host: string) => boolean): string {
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
    hasOriginGroup ? '. Its origin group fails over by itself, and only for GET, HEAD and OPTIONS' : '',
    movedOrigins.length === 0 ? `. To move them, ${advice}` : '',
  ].join('');
}
