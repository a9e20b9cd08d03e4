import {
  CloudFrontClient,
  type DistributionList,
  type DistributionSummary,
  ListDistributionsCommand,
} from '@aws-sdk/client-cloudfront';
import {
  GlobalAcceleratorClient,
  paginateListAccelerators,
  paginateListEndpointGroups,
  paginateListListeners,
} from '@aws-sdk/client-global-accelerator';
import { dedupeNonEmpty } from '../attributes.ts';
import { type EdgeService, type EndpointGroup, normalizeHostName } from '../inventory.ts';
import { type AccountReader, paginate, readAllPages, requireMember } from './reader.ts';

/** Each of these APIs is served by one region (AWS General Reference, "Service endpoints"). */
const ACCELERATOR_REGION = 'us-west-2';
const CLOUDFRONT_REGION = 'us-east-1';
const HTTPS_PORT = 443;

/** Returns the enabled CloudFront distributions and standard accelerators. */
export const readEdges = async (reader: AccountReader): Promise<readonly EdgeService[]> =>
  (await Promise.all([readDistributions(reader), readAccelerators(reader)])).flat();

async function readDistributions(reader: AccountReader): Promise<readonly EdgeService[]> {
  const client = reader.getClient(CloudFrontClient, CLOUDFRONT_REGION);
  const pages = paginate<DistributionList>(
    async (Marker) => requireMember((await client.send(new ListDistributionsCommand({ Marker }))).DistributionList),
    (page) => (page.IsTruncated ? page.NextMarker : undefined),
  );
  const { items } = await reader.list('global', 'cloudfront:ListDistributions', () =>
    readAllPages(pages, (page) => page.Items?.filter(({ Enabled }) => Enabled !== false).map(toDistribution)),
  );
  return items;
}

/** Converts a distribution. Drops the values of custom origin headers, because they are secrets. */
function toDistribution(summary: DistributionSummary): EdgeService {
  const origins = summary.Origins?.Items ?? [];
  const defaultOrigin = origins.find(({ Id }) => Id === summary.DefaultCacheBehavior?.TargetOriginId);
  return {
    kind: 'cloudfront',
    host: normalizeHostName(summary.DomainName ?? ''),
    aliases: (summary.Aliases?.Items ?? []).map(normalizeHostName),
    origins: dedupeNonEmpty(origins.map(({ DomainName = '' }) => normalizeHostName(DomainName))),
    defaultOrigin: defaultOrigin && normalizeHostName(defaultOrigin.DomainName ?? ''),
    sendsHeaders: origins.some(({ CustomHeaders }) => (CustomHeaders?.Quantity ?? 0) > 0),
    hasOriginGroup: (summary.OriginGroups?.Quantity ?? 0) > 0,
  };
}

async function readAccelerators(reader: AccountReader): Promise<readonly EdgeService[]> {
  const client = reader.getClient(GlobalAcceleratorClient, ACCELERATOR_REGION);
  const { items } = await reader.list('global', 'globalaccelerator:ListAccelerators', () =>
    readAllPages(paginateListAccelerators({ client }, { MaxResults: 100 }), (page) =>
      requireMember(page.Accelerators)
        .filter(({ Enabled }) => Enabled !== false)
        .map((accelerator) => ({
          arn: accelerator.AcceleratorArn ?? '',
          title: accelerator.Name?.replace(/-(ga|accelerator)$/i, ''),
          host: normalizeHostName(accelerator.DnsName ?? ''),
          aliases: dedupeNonEmpty([normalizeHostName(accelerator.DualStackDnsName ?? '')]),
        })),
    ),
  );
  const edges: EdgeService[] = [];
  for (const { arn, ...names } of items) {
    const endpointGroups = await readEndpointGroups(arn, reader);
    edges.push({
      kind: 'accelerator',
      ...names,
      origins: [],
      hasOriginGroup: false,
      ...(endpointGroups && { endpointGroups }),
    });
  }
  return edges;
}

/** Returns an accelerator's endpoint groups. Undefined if any read fails, as the user-facing listener may be missing. */
async function readEndpointGroups(
  AcceleratorArn: string,
  reader: AccountReader,
): Promise<readonly EndpointGroup[] | undefined> {
  const client = reader.getClient(GlobalAcceleratorClient, ACCELERATOR_REGION);
  const listeners = await reader.list('global', 'globalaccelerator:ListListeners', () =>
    readAllPages(paginateListListeners({ client }, { AcceleratorArn }), (page) =>
      requireMember(page.Listeners).map(({ ListenerArn = '', PortRanges = [] }) => ({
        arn: ListenerArn,
        hasHttps: PortRanges.some(({ FromPort = 0, ToPort = 0 }) => FromPort <= HTTPS_PORT && ToPort >= HTTPS_PORT),
      })),
    ),
  );
  if (!listeners.isComplete) return undefined;
  const groups: EndpointGroup[] = [];
  for (const { arn: listenerArn } of listeners.items.toSorted((a, b) => Number(b.hasHttps) - Number(a.hasHttps))) {
    const { items, isComplete } = await reader.list('global', 'globalaccelerator:ListEndpointGroups', () =>
      readAllPages(paginateListEndpointGroups({ client }, { ListenerArn: listenerArn }), (page) =>
        requireMember(page.EndpointGroups).map(({ EndpointDescriptions: endpoints = [], ...group }) => ({
          arn: group.EndpointGroupArn ?? '',
          region: requireMember(group.EndpointGroupRegion),
          listenerArn,
          endpointIds: endpoints.flatMap(({ EndpointId }) => EndpointId ?? []),
          isOpen: (group.TrafficDialPercentage ?? 0) > 0 && endpoints.some(({ Weight }) => Weight !== 0),
        })),
      ),
    );
    if (!isComplete) return undefined;
    groups.push(...items);
  }
  return groups;
}
