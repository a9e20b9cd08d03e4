import * as schemas from '@aws-sdk/client-cloudtrail';
import { AwsError, type Call, type Service } from '../service.ts';
import { refuseUnsimulated } from './regional/input.ts';

interface TrailSeed {
  readonly name: string;
  readonly region: string;
  readonly isMultiRegion: boolean;
  readonly isLogging: boolean;
  /** With which its bucket refuses the files. */
  readonly deliveryError?: string;
}

interface CloudTrail {
  readonly service: Service;
  /** Seeding a name again replaces its trail. */
  seedTrail(trail: TrailSeed): void;
}

/**
 * Simulates CloudTrail with seeded trails, which record nothing. Every region lists a multi-Region trail, but only the
 * trail's own region finds it by name (API reference, DescribeTrails and GetTrailStatus).
 */
export function createCloudTrail(): CloudTrail {
  const trails = new Map<string, TrailSeed>();
  const listTrails = ({ region, accountId }: Call) =>
    [...trails.values()]
      .filter((trail) => trail.isMultiRegion || trail.region === region)
      .map((trail) => ({ ...trail, arn: `arn:aws:cloudtrail:${trail.region}:${accountId}:trail/${trail.name}` }));
  const DescribeTrails = (input: schemas.DescribeTrailsRequest, call: Call): object => {
    refuseUnsimulated(input, [], 'DescribeTrails');
    return {
      trailList: listTrails(call).map(({ name, arn, region, isMultiRegion }) => ({
        Name: name,
        TrailARN: arn,
        HomeRegion: region,
        IsMultiRegionTrail: isMultiRegion,
      })),
    };
  };
  const GetTrailStatus = ({ Name }: schemas.GetTrailStatusRequest, call: Call): object => {
    const trail = listTrails(call).find(
      ({ arn, name, region }) => arn === Name || (name === Name && region === call.region),
    );
    if (trail === undefined) throw new AwsError('TrailNotFoundException', `Unknown trail: ${Name}`);
    return { IsLogging: trail.isLogging, LatestDeliveryError: trail.deliveryError };
  };
  return {
    service: { id: 'cloudtrail', schemas, operations: { DescribeTrails, GetTrailStatus } },
    seedTrail: (trail) => void trails.set(trail.name, trail),
  };
}
