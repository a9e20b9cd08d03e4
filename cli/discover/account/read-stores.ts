import { DescribeTableCommand, DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { GetBucketReplicationCommand, S3Client } from '@aws-sdk/client-s3';
import type { StoreConfig } from '../../../core/base/config/data.ts';
import { toCallFailure } from '../../../lambdas/base/errors.ts';
import type { Inventory } from '../inventory.ts';
import type { Listing } from '../search-result.ts';
import { pairBuckets } from '../terraform/terraform-stores.ts';
import { type AccountReader, flatMapInBatches } from './reader.ts';

/** Returns the global tables of both regions, and the pairs of buckets that S3 replicates. */
export async function readStores(
  { home, standby, buckets }: Pick<Inventory, 'home' | 'standby' | 'buckets'>,
  reader: AccountReader,
): Promise<Listing<StoreConfig>> {
  const dynamodb = reader.getClient(DynamoDBClient, home.region);
  const listings: Listing<unknown>[] = [home.tableNames, standby.tableNames, buckets];

  const commonTables = home.tableNames.items.filter((name) => standby.tableNames.items.includes(name));
  const globalTables = await flatMapInBatches(commonTables, async (name) => {
    const replicas = await reader.list(
      home.region,
      'dynamodb:DescribeTable',
      async () => {
        const { Table } = await dynamodb.send(new DescribeTableCommand({ TableName: name }));
        return (Table?.Replicas ?? []).flatMap((replica) => replica.RegionName ?? []);
      },
      name,
    );
    listings.push(replicas);
    return replicas.items.includes(standby.region) ? [{ kind: 'dynamodb-table' as const, name }] : [];
  });

  const regionByBucket = new Map(buckets.items.map((item) => [item.name, item.region]));
  const regionBuckets = buckets.items.filter(({ region }) => region === home.region || region === standby.region);
  const replications = await flatMapInBatches(regionBuckets, async ({ name: from, region: sourceRegion = '' }) => {
    const destinations = await reader.list(
      sourceRegion,
      's3:GetReplicationConfiguration',
      () => readReplicationDestinations(from, reader.getClient(S3Client, sourceRegion)),
      from,
    );
    listings.push(destinations);
    return destinations.items.map((to) => ({ from, sourceRegion, to }));
  });
  const bucketPairs = pairBuckets(replications, (bucket) => regionByBucket.get(bucket), {
    home: home.region,
    standby: standby.region,
  });

  return {
    items: [...globalTables, ...bucketPairs],
    isComplete: listings.every(({ isComplete }) => isComplete),
  };
}

async function readReplicationDestinations(Bucket: string, s3: S3Client): Promise<readonly string[]> {
  try {
    const { ReplicationConfiguration } = await s3.send(new GetBucketReplicationCommand({ Bucket }));
    const rules = (ReplicationConfiguration?.Rules ?? []).filter((rule) => rule.Status === 'Enabled');
    return rules.flatMap((rule) => rule.Destination?.Bucket?.replace(/^arn:.*:::/, '') ?? []);
  } catch (error) {
    const failure = toCallFailure(error);
    if (failure.kind === 'refused' && failure.code === 'ReplicationConfigurationNotFoundError') return [];
    throw error;
  }
}
