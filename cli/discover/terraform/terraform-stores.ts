import type { StoreConfig } from '../../../core/base/config/data.ts';
import { asString } from '../../../core/base/json.ts';
import type { RegionPair } from '../../usage.ts';
import { asBlocks, dedupeNonEmpty, getLastArnSegment } from '../attributes.ts';
import { indexBy } from '../lookup.ts';
import type { TerraformResource } from './state-file.ts';

/** Returns the global tables and the replicated buckets of both regions. */
export const listTerraformStores = (
  resources: readonly TerraformResource[],
  pair: RegionPair,
): readonly StoreConfig[] => [
  ...listGlobalTables(resources, pair).map((name) => ({ kind: 'dynamodb-table' as const, name })),
  ...listReplicatedBuckets(resources, pair),
];

/** Returns the DynamoDB tables that are replicated between both regions. The same name in both regions is not enough. */
function listGlobalTables(resources: readonly TerraformResource[], { home, standby }: RegionPair): readonly string[] {
  const tables = resources.flatMap(({ type, attributes, region = '' }) => {
    const replicaRegions = asBlocks(attributes['replica']).map((each) => asString(each['region_name']));
    if (type === 'aws_dynamodb_table' && replicaRegions.length > 0)
      return [{ name: asString(attributes['name']), regions: [region, ...replicaRegions] }];
    if (type === 'aws_dynamodb_global_table') return [{ name: asString(attributes['name']), regions: replicaRegions }];
    const globalTableArn = asString(attributes['global_table_arn']);
    if (type !== 'aws_dynamodb_table_replica') return [];
    return [{ name: getLastArnSegment(globalTableArn), regions: [globalTableArn.split(':')[3] ?? '', region] }];
  });
  const findTables = indexBy(tables, (each) => each.name);
  const listRegions = (name: string) => findTables(name).flatMap((each) => each.regions);
  return dedupeNonEmpty(tables.map((copy) => copy.name)).filter((name) =>
    [home, standby].every((region) => listRegions(name).includes(region)),
  );
}

/** Returns the replicated bucket pairs. Before provider version 4, the replication rules were part of `aws_s3_bucket`. */
function listReplicatedBuckets(
  resources: readonly TerraformResource[],
  { home, standby }: RegionPair,
): readonly StoreConfig[] {
  const regionByBucket = new Map(
    resources
      .filter(({ type }) => type === 'aws_s3_bucket')
      .map(({ attributes, region }) => [asString(attributes['bucket']), region]),
  );
  const replications = resources
    .filter(({ type }) => type === 'aws_s3_bucket_replication_configuration' || type === 'aws_s3_bucket')
    .flatMap(({ attributes, region }) => {
      const rules = [
        ...asBlocks(attributes['rule']),
        ...asBlocks(attributes['replication_configuration']).flatMap((each) => asBlocks(each['rules'])),
      ];
      const from = asString(attributes['bucket']);
      return rules
        .filter((rule) => asString(rule['status']) === 'Enabled')
        .flatMap((rule) => asBlocks(rule['destination']))
        .map((each) => ({
          from,
          sourceRegion: regionByBucket.get(from) ?? region,
          to: asString(each['bucket']).replace(/^arn:.*:::/, ''),
        }));
    });
  return pairBuckets(replications, (bucket) => regionByBucket.get(bucket), { home, standby });
}

interface BucketReplication {
  readonly from: string;
  readonly sourceRegion: string | undefined;
  readonly to: string;
}

/** Returns each pair of home and standby bucket once, even if S3 replicates in both directions. */
export function pairBuckets(
  replications: readonly BucketReplication[],
  findRegion: (bucket: string) => string | undefined,
  { home, standby }: RegionPair,
): readonly StoreConfig[] {
  const pairs = replications.flatMap(({ from, sourceRegion, to }) => {
    const destinationRegion = findRegion(to);
    if (sourceRegion === home && (destinationRegion ?? standby) === standby) return [{ home: from, standby: to }];
    return sourceRegion === standby && (destinationRegion ?? home) === home ? [{ home: to, standby: from }] : [];
  });
  const firstByHomeBucket = new Map(pairs.toReversed().map((pair) => [pair.home, pair]));
  return [...firstByHomeBucket.values()].toReversed().map((each) => ({ kind: 's3-bucket', ...each }));
}
