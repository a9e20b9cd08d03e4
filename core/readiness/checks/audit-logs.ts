import * as v from 'valibot';
import { type CheckContext, checkEach, ignoreAbsent, type ReadinessCheck } from '../../checks/check.ts';
import {
  comparePairs,
  listIf,
  type Pair,
  type Pairs,
  type Property,
  type Resource,
  readPair,
} from '../../checks/comparison.ts';
import { readBalancerParts } from '../../checks/load-balancers.ts';
import { listSchema } from '../../checks/response-schemas.ts';
import { readDatabasePairs, readServicePairs, readVpcId } from '../resources.ts';

/**
 * Returns whether any CloudTrail trail logs the region. DescribeTrails includes multi-Region and organisation trails,
 * whose status can be read only by ARN.
 */
async function hasLoggingTrail({ read }: CheckContext, region: string): Promise<boolean> {
  const trails = await read({
    action: 'cloudtrail:DescribeTrails',
    region,
    input: {},
    schema: listSchema('trailList', v.object({ TrailARN: v.string() })),
  });
  const schema = v.pipe(
    v.object({ IsLogging: v.boolean(), LatestDeliveryError: v.optional(v.string()) }),
    // Also check for a delivery error, because `IsLogging` stays true while the trail's bucket rejects the log files.
    v.transform(({ IsLogging, LatestDeliveryError }) => IsLogging && !LatestDeliveryError),
  );
  const statuses = trails.map(({ TrailARN: Name }) =>
    ignoreAbsent(read({ action: 'cloudtrail:GetTrailStatus', region, input: { Name }, schema })),
  );
  const results = await Promise.allSettled(statuses);
  if (results.some((result) => result.status === 'fulfilled' && result.value)) return true;
  // Throw if any trail's status could not be read, because that trail might be logging.
  await Promise.all(statuses);
  return false;
}

const TRAIL: Property<Resource> = {
  id: 'trail',
  read: async ({ region }, context) => listIf(await hasLoggingTrail(context, region), 'a trail that logs'),
  missing: 'warn',
  fix: ({ home, standby }) =>
    `aws cloudtrail update-trail --region ${home.region} --name ... --is-multi-region-trail --include-global-service-events # if ${standby.region} has a trail, read its IsLogging and LatestDeliveryError first`,
};

type Vpc = Resource & { readonly id: string };
const FlowLogSchema = v.object({ FlowLogStatus: v.optional(v.string()), DeliverLogsStatus: v.optional(v.string()) });

const FLOW_LOG: Property<Vpc> = {
  id: 'flow-log',
  read: async ({ id, region }, { read }) => {
    const input = { Filter: [{ Name: 'resource-id', Values: [id] }] };
    const logs = await read({
      action: 'ec2:DescribeFlowLogs',
      region,
      input,
      schema: listSchema('FlowLogs', FlowLogSchema),
    });
    return listIf(
      logs.some((log) => log.FlowLogStatus === 'ACTIVE' && log.DeliverLogsStatus !== 'FAILED'),
      'a working flow log',
    );
  },
  missing: 'warn',
  fix: ({ standby }) =>
    `aws ec2 create-flow-logs --region ${standby.region} --resource-type VPC --resource-ids ${standby.id} --traffic-type ALL --log-destination-type s3 --log-destination ... # the ARN of a bucket`,
};

/** Returns the VPCs of the load balancers, the services and the database. */
async function readVpcPairs(context: CheckContext): Promise<Pairs<Vpc>> {
  const { app } = context;
  const toVpc = (id: string, region: string): Vpc => ({ id, region, label: `the VPC ${id}` });
  const toPairs = ({ home, standby }: Pair<string | undefined>): Pairs<Vpc> =>
    home && standby ? [{ home: toVpc(home, app.home), standby: toVpc(standby, app.standby) }] : [];
  const [ofBalancers, services, databases] = await Promise.all([
    readBalancerParts(context, ({ home, standby }) => toPairs({ home: home.VpcId, standby: standby.VpcId })),
    readServicePairs(context),
    readDatabasePairs(context),
  ]);
  const ofServices = await Promise.all(services.map((pair) => readPair((side) => readVpcId(context, pair[side]))));
  const ofDatabases = databases.map(({ home, standby }) => ({ home: home.vpcId, standby: standby.vpcId }));
  return [...ofBalancers, ...[...ofServices, ...ofDatabases].flatMap(toPairs)];
}

async function listRegionPairs({ app }: CheckContext): Promise<Pairs<Resource>> {
  return [{ home: { label: 'CloudTrail', region: app.home }, standby: { label: 'CloudTrail', region: app.standby } }];
}

export const auditLogsCheck: ReadinessCheck = {
  id: 'audit-logs',
  title: 'Trails and flow logs of the two regions',
  why: 'Without them, your audit record has a gap for as long as production runs in the standby.',
  run: (context) =>
    checkEach(
      [
        () => comparePairs(context, listRegionPairs(context), [TRAIL]),
        () => comparePairs(context, readVpcPairs(context), [FLOW_LOG]),
      ],
      (check) => check(),
    ),
};
