import * as v from 'valibot';
import { ignoreAbsent, PASS, type ReadinessCheck, warn } from '../../../checks/check.ts';
import { firstItemSchema } from '../../../checks/response-schemas.ts';
import { checkEachEnvReference } from './env-references.ts';

/**
 * Finds the name in an endpoint: `master.shop.abc123.use1.cache.amazonaws.com` -> `shop` (ElastiCache User Guide,
 * "Finding connection endpoints"). With encryption, the role comes before the name.
 */
const CACHE_ENDPOINT_PATTERN =
  /(?:(?:master|replica|clustercfg)\.)?([a-z][a-z0-9-]*)\.[a-z0-9.]+\.cache\.amazonaws\.com/g;

const ReplicationGroup = v.object({
  GlobalReplicationGroupInfo: v.optional(v.object({ GlobalReplicationGroupId: v.optional(v.string()) })),
});
const GlobalDatastore = v.object({
  Members: v.array(v.object({ ReplicationGroupRegion: v.string(), Status: v.string() })),
});

export const cachesCheck: ReadinessCheck = {
  id: 'caches',
  title: 'Caches and their Global Datastores',
  why: 'A cache that is not replicated begins empty: sessions are lost, and every question goes to a database that was just promoted.',
  run: (context) =>
    checkEachEnvReference(context, CACHE_ENDPOINT_PATTERN, async ({ match: [, name = ''] }) => {
      const { app, read } = context;
      const { home, standby } = app;
      const group = await ignoreAbsent(
        read({
          action: 'elasticache:DescribeReplicationGroups',
          region: home,
          input: { ReplicationGroupId: name },
          answer: firstItemSchema('ReplicationGroups', ReplicationGroup),
        }),
      );
      // Serverless caches and Memcached have no Global Datastore (ElastiCache User Guide, "Global datastores:
      // prerequisites and limitations").
      if (group === undefined)
        return warn(
          `not-replicable ${name}`,
          `the cache ${name} in ${home} cannot be replicated`,
          `fill a cache in ${standby} before users come`,
        );
      const { GlobalReplicationGroupId } = group.GlobalReplicationGroupInfo ?? {};
      if (GlobalReplicationGroupId === undefined) {
        const createCommand = `aws elasticache create-global-replication-group --region ${home} --global-replication-group-id-suffix ${name} --primary-replication-group-id ${name}`;
        return warn(`not-replicated ${name}`, `the cache ${name} in ${home} is in no Global Datastore`, createCommand);
      }
      const { Members } = await read({
        action: 'elasticache:DescribeGlobalReplicationGroups',
        region: standby,
        input: { GlobalReplicationGroupId, ShowMemberInfo: true },
        answer: firstItemSchema('GlobalReplicationGroups', GlobalDatastore),
      });
      const member = Members.find(({ ReplicationGroupRegion }) => ReplicationGroupRegion === standby);
      const addCommand = `aws elasticache create-replication-group --region ${standby} --replication-group-id ${name} --replication-group-description ${name} --global-replication-group-id ${GlobalReplicationGroupId}`;
      if (member === undefined)
        return warn(
          `no-member ${GlobalReplicationGroupId}`,
          `the Global Datastore ${GlobalReplicationGroupId} has no cache in ${standby}`,
          addCommand,
        );
      const describeCommand = `aws elasticache describe-global-replication-groups --region ${standby} --global-replication-group-id ${GlobalReplicationGroupId} --show-member-info`;
      return member.Status === 'associated'
        ? PASS
        : warn(
            `${member.Status} ${GlobalReplicationGroupId}`,
            `the cache of ${GlobalReplicationGroupId} in ${standby} is ${member.Status}`,
            describeCommand,
          );
    }),
};
