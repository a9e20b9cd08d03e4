import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import type { ReadinessCheckId } from '../../../core/base/readiness-ids.ts';
import type { ReadRequest } from '../../../core/checks/check.ts';
import { getShop } from '../fixture.ts';
import { environmentIn } from './healthy.ts';
import { gone, inStandby, type Row } from './world.ts';

/** The standby's tasks, whose variables say something else than in the example; home's are as they are. */
const standbyNames = (change: Readonly<Record<string, string | undefined>>) => ({
  'ecs:DescribeTaskDefinition': (question: ReadRequest<unknown>) => {
    const environment = environmentIn(question.region).flatMap(({ name, value }) => {
      const said = inStandby(question) && name in change ? change[name] : value;
      return said === undefined ? [] : [{ name, value: said }];
    });
    return { taskDefinition: { containerDefinitions: [{ name: 'web', image: 'web:1', environment }] } };
  },
});
const absent = (what: string) => () => {
  throw gone(what);
};
const subnets = (zones: string, AvailableIpAddressCount: number) => ({
  'ec2:DescribeSubnets': (question: ReadRequest<unknown>) => ({
    Subnets: [...(inStandby(question) ? zones : 'abc')].map((zone) => ({
      SubnetId: `subnet-${zone}`,
      VpcId: 'vpc-1',
      AvailabilityZone: `${question.region}${zone}`,
      AvailableIpAddressCount,
    })),
  }),
});
/** The ranges of the two networks, both on a transit gateway. */
export const joined = (home: readonly string[], standby: string) => ({
  'ec2:DescribeVpcs': (question: ReadRequest<unknown>) => {
    const ranges = inStandby(question) ? [standby] : home;
    return {
      Vpcs: [{ VpcId: `vpc-${question.region}`, CidrBlockAssociationSet: ranges.map((CidrBlock) => ({ CidrBlock })) }],
    };
  },
  'ec2:DescribeTransitGatewayVpcAttachments': { TransitGatewayVpcAttachments: [{ State: 'available' }] },
});
const replicas = (...UserPoolReplicas: readonly object[]) => ({
  'cognito-idp:ListUserPoolReplicas': { UserPoolReplicas },
});
/** An application with a consumer of events. */
const consumer = (): ApplicationConfig => {
  const uuid = '5d1f6a3e-6f0e-4d0b-9f57-0a1b2c3d4e5f';
  return {
    ...getShop(),
    workers: [{ kind: 'event-source-mapping', name: 'mails', home: { uuid }, standby: { uuid } }],
  };
};
const concurrency = (standby: number) => ({
  'lambda:GetAccountSettings': (question: ReadRequest<unknown>) => {
    const limit = inStandby(question) ? standby : 3_000;
    return { AccountLimit: { ConcurrentExecutions: limit, UnreservedConcurrentExecutions: limit } };
  },
});
/** Of the checks that look at what tasks need beside themselves: networks, roles, and what their variables name. */
const FURTHER_ENDPOINT = standbyNames({ DATABASE: 'reader.endpoint.proxy-0123456789ab.us-west-2.rds.amazonaws.com' });

export const NEEDED = {
  roles: [
    ['missing', { 'iam:GetRole': absent('role') }, 'fail: absent execution web@us-west-2'],
    [
      'made for home',
      {
        'ecs:DescribeTaskDefinition': {
          taskDefinition: {
            taskRoleArn: 'arn:aws:iam::111122223333:role/web-us-east-1',
            containerDefinitions: [{ name: 'web', image: 'web:1' }],
          },
        },
      },
      'warn: of-home web-us-east-1 web@us-west-2',
    ],
  ],
  'lambda-concurrency': [
    ['that of a new account', concurrency(10), 'fail: musters 10'],
    ['less than consumers have at home', concurrency(1_000), 'warn: below-home 1000 3000', consumer()],
  ],
  zones: [
    ['no address left', subnets('abc', 1), 'fail: addresses web@us-west-2 6'],
    ['too few for the most', subnets('abc', 3), 'warn: addresses web@us-west-2 24'],
    ['a single zone', subnets('a', 200), 'warn: zones web@us-west-2 us-west-2a 3'],
    ['a subnet is gone', { 'ec2:DescribeSubnets': absent('subnet') }, 'fail: absent subnet'],
  ],
  queues: [
    ['missing', { 'sqs:GetQueueUrl': absent('queue') }, 'fail: absent orders ORDERS'],
    [
      'missing, under a name of its own',
      {
        ...standbyNames({ ORDERS: 'https://sqs.us-west-2.amazonaws.com/111122223333/orders-usw2' }),
        'sqs:GetQueueUrl': absent('queue'),
      },
      'fail: absent orders-usw2 ORDERS',
    ],
    [
      'many messages would be left behind',
      { 'sqs:GetQueueAttributes': { Attributes: { ApproximateNumberOfMessages: '54321' } } },
      'warn: waiting orders',
    ],
  ],
  'user-pools': [
    ['no replica', replicas(), 'fail: absent us-east-1_AbCdEfGh1 20000'],
    [
      'cannot be replicated',
      { 'cognito-idp:ListUserPoolReplicas': absent('replica') },
      'fail: absent us-east-1_AbCdEfGh1 20000',
    ],
    ['not activated', replicas({ RegionName: 'us-west-2', Status: 'INACTIVE' }), 'fail: INACTIVE us-east-1_AbCdEfGh1'],
  ],
  'database-proxies': [
    ['none in the standby', standbyNames({ DATABASE: undefined }), 'warn: none-there shop'],
    ['missing', { 'rds:DescribeDBProxies': absent('proxy') }, 'fail: absent shop'],
    [
      'a further endpoint that is missing',
      { ...FURTHER_ENDPOINT, 'rds:DescribeDBProxyEndpoints': absent('endpoint') },
      'fail: absent endpoint reader',
    ],
    [
      'a further endpoint, whose proxy is the one that counts',
      { ...FURTHER_ENDPOINT, 'rds:DescribeDBProxies': { DBProxies: [{ Status: 'suspended' }] } },
      'fail: suspended shop',
    ],
    [
      'unable to connect',
      { 'rds:DescribeDBProxies': { DBProxies: [{ Status: 'insufficient-resource-limits' }] } },
      'fail: insufficient-resource-limits shop',
    ],
  ],
  caches: [
    [
      'in no Global Datastore',
      { 'elasticache:DescribeReplicationGroups': { ReplicationGroups: [{}] } },
      'warn: not-replicated sessions',
    ],
    [
      'of a kind that has none',
      { 'elasticache:DescribeReplicationGroups': absent('cache') },
      'warn: not-replicable sessions',
    ],
    [
      'a datastore without the standby',
      { 'elasticache:DescribeGlobalReplicationGroups': { GlobalReplicationGroups: [{ Members: [] }] } },
      'warn: no-member ldgnf-sessions',
    ],
    [
      'no longer associated',
      {
        'elasticache:DescribeGlobalReplicationGroups': {
          GlobalReplicationGroups: [{ Members: [{ ReplicationGroupRegion: 'us-west-2', Status: 'disassociating' }] }],
        },
      },
      'warn: disassociating ldgnf-sessions',
    ],
  ],
  'address-ranges': [
    ['the same', joined(['10.0.0.0/16'], '10.0.0.0/16'), ['warn: overlap vpc-us-east-1 vpc-us-west-2', '10.0.0.0/16']],
    [
      'one within the other',
      joined(['10.0.0.0/8'], '10.1.0.0/16'),
      ['warn: overlap vpc-us-east-1 vpc-us-west-2', '10.1.0.0/16'],
    ],
    [
      'a second range of home',
      joined(['10.0.0.0/16', '172.16.0.0/16'], '172.16.4.0/24'),
      ['warn: overlap vpc-us-east-1 vpc-us-west-2', '172.16.4.0/24'],
    ],
  ],
} satisfies { readonly [Id in ReadinessCheckId]?: readonly Row[] };
