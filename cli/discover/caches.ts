import { ElastiCacheClient, paginateDescribeGlobalReplicationGroups } from '@aws-sdk/client-elasticache';
import type { CacheConfig } from '../../core/base/config/cache.ts';
import { asString } from '../../core/base/json.ts';
import { createCliClientConfig } from '../aws-account.ts';
import type { RegionPair } from '../usage.ts';
import { type AccountReader, readAllPages } from './account/reader.ts';
import { indexBy } from './lookup.ts';
import type { Listing } from './search-result.ts';
import type { TerraformResource } from './terraform/state-file.ts';

interface DatastoreMember {
  readonly globalDatastore: string;
  readonly region: string | undefined;
  readonly id: string;
}

/** Returns the Global Datastores of an account that have a member in both regions. */
export function readGlobalDatastores(pair: RegionPair, reader: AccountReader): Promise<Listing<CacheConfig>> {
  const elasticache = new ElastiCacheClient(createCliClientConfig(pair.standby));
  return reader.list(pair.standby, 'elasticache:DescribeGlobalReplicationGroups', async () => {
    const datastores = await readAllPages(
      paginateDescribeGlobalReplicationGroups({ client: elasticache }, { ShowMemberInfo: true }),
      (page) => page.GlobalReplicationGroups,
    );
    const members = datastores.flatMap(({ GlobalReplicationGroupId: globalDatastore = '', Members = [] }) =>
      Members.map((member) => ({
        globalDatastore,
        region: member.ReplicationGroupRegion,
        id: member.ReplicationGroupId ?? '',
      })),
    );
    return pairMembers(members, pair);
  });
}

/** Returns the Global Datastores in Terraform state. A secondary refers to its datastore, which refers to its primary. */
export function listTerraformCaches(resources: readonly TerraformResource[], pair: RegionPair): readonly CacheConfig[] {
  const groups = resources.filter(({ type }) => type === 'aws_elasticache_replication_group');
  const getGroupId = ({ attributes }: TerraformResource): string =>
    asString(attributes['replication_group_id']) || asString(attributes['id']);
  const findGroups = indexBy(groups, (resource) => [
    `in ${asString(resource.attributes['global_replication_group_id'])}`,
    getGroupId(resource),
  ]);
  const members = resources
    .filter(({ type }) => type === 'aws_elasticache_global_replication_group')
    .flatMap(({ attributes }) => {
      const globalDatastore = asString(attributes['global_replication_group_id']) || asString(attributes['id']);
      const memberGroups = findGroups([`in ${globalDatastore}`, asString(attributes['primary_replication_group_id'])]);
      return memberGroups.map((resource) => ({ globalDatastore, region: resource.region, id: getGroupId(resource) }));
    });
  return pairMembers(members, pair);
}

function pairMembers(members: readonly DatastoreMember[], { home, standby }: RegionPair): readonly CacheConfig[] {
  const findMembers = indexBy(members, (member) => member.globalDatastore);
  return [...new Set(members.map((member) => member.globalDatastore))].flatMap((globalDatastore) => {
    const findMemberIdIn = (region: string) =>
      findMembers(globalDatastore).find((member) => member.region === region)?.id;
    const [homeId, standbyId] = [findMemberIdIn(home), findMemberIdIn(standby)];
    return homeId && standbyId ? [{ globalDatastore, home: homeId, standby: standbyId }] : [];
  });
}
