import {
  DescribeGlobalReplicationGroupsCommand,
  ElastiCacheClient,
  FailoverGlobalReplicationGroupCommand,
} from '@aws-sdk/client-elasticache';
import type { CacheConfig } from '../../core/base/config/cache.ts';
import { type ClientOptions, createClientConfig } from './clients.ts';

export interface CacheObserved {
  /** ElastiCache's status of the global datastore, such as `available`, `modifying` or `primary-only`. */
  readonly status: string;
  /** The region whose cache takes writes. Undefined if AWS shows none. */
  readonly primaryRegion: string | undefined;
}

export interface GlobalDatastoreClient {
  observe(cache: CacheConfig): Promise<CacheObserved>;
  /** Resolves once ElastiCache has started the failover. The source region does not have to be reachable. */
  promote(cache: CacheConfig): Promise<void>;
}

/**
 * Creates a client for the move's target region. `cache.standby` always names that region's cache, even in a failback
 * (core/plan/direction.ts).
 */
export function createGlobalDatastoreClient(region: string, clientOptions: ClientOptions): GlobalDatastoreClient {
  const elasticache = new ElastiCacheClient(createClientConfig(region, clientOptions));
  return {
    observe: async ({ globalDatastore }) => {
      const input = { GlobalReplicationGroupId: globalDatastore, ShowMemberInfo: true };
      const answer = await elasticache.send(new DescribeGlobalReplicationGroupsCommand(input));
      const datastore = answer.GlobalReplicationGroups?.[0];
      if (datastore?.Status === undefined)
        throw new Error(`ElastiCache in ${region} answered without ${globalDatastore}`);
      const primary = datastore.Members?.find(({ Role }) => Role?.toUpperCase() === 'PRIMARY');
      return { status: datastore.Status, primaryRegion: primary?.ReplicationGroupRegion };
    },
    promote: async ({ globalDatastore, standby }) => {
      await elasticache.send(
        new FailoverGlobalReplicationGroupCommand({
          GlobalReplicationGroupId: globalDatastore,
          PrimaryRegion: region,
          PrimaryReplicationGroupId: standby,
        }),
      );
    },
  };
}
