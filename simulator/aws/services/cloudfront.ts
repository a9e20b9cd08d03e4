import * as schemas from '@aws-sdk/client-cloudfront';
import type { Service } from '../service.ts';
import { page } from './regional/input.ts';

interface Distribution {
  readonly aliases: readonly string[];
  /** Host names. The first is the default. */
  readonly origins: readonly string[];
  readonly originHeaders?: Readonly<Record<string, string>>;
}

/** The list of distributions. How they answer users is up to the world. */
interface CloudFront {
  readonly service: Service;
  seedDistribution(distribution: Distribution): void;
}

/** CloudFront leaves `Items` out of an empty list (API reference, DistributionList). */
const toList = <T>(Items: readonly T[]) => ({ Quantity: Items.length, ...(Items.length > 0 && { Items }) });

function showDistribution({ aliases, origins, originHeaders = {} }: Distribution, index: number): object {
  const id = String(index + 1).padStart(13, '0');
  const CustomHeaders = toList(
    Object.entries(originHeaders).map(([HeaderName, HeaderValue]) => ({ HeaderName, HeaderValue })),
  );
  return {
    Id: `E${id}`,
    DomainName: `d${id}.cloudfront.net`,
    Status: 'Deployed',
    Enabled: true,
    Aliases: toList(aliases),
    Origins: toList(origins.map((DomainName) => ({ Id: DomainName, DomainName, CustomHeaders }))),
    OriginGroups: toList([]),
    DefaultCacheBehavior: { TargetOriginId: origins[0], ViewerProtocolPolicy: 'redirect-to-https' },
  };
}

export function createCloudFront(): CloudFront {
  const distributions: Distribution[] = [];
  const ListDistributions = ({ Marker, MaxItems = 100 }: schemas.ListDistributionsRequest): object => {
    const { items, next } = page(distributions.map(showDistribution), Marker, MaxItems, 'InvalidArgument');
    return {
      DistributionList: {
        Marker: Marker ?? '',
        MaxItems,
        IsTruncated: next !== undefined,
        NextMarker: next,
        ...toList(items),
      },
    };
  };
  return {
    service: { id: 'cloudfront', schemas, operations: { ListDistributions } },
    seedDistribution: (distribution) => void distributions.push(distribution),
  };
}
