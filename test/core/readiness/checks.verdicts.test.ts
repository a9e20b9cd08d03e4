import { expect, test } from 'vitest';
import type { ReadinessCheckId } from '../../../core/base/readiness-ids.ts';
import { ReadError, type ReadRequest } from '../../../core/checks/check.ts';
import { getReadinessCheck } from '../../../core/readiness/checks.ts';
import { byControls } from '../../../sandbox/rehearsal/scenarios/arc.ts';
import { buildTestConfig, getShop } from '../fixture.ts';
import { HEALTHY_ANSWERS, SECRET } from './healthy.ts';
import { NEEDED } from './needed-rows.ts';
import { OF_SERVICES } from './service-rows.ts';
import { gone, inStandby, type Row, runCheckWith } from './world.ts';

const cluster =
  (change: object, version = '16.6') =>
  (question: ReadRequest<unknown>) => ({
    DBClusters: [
      {
        DBClusterIdentifier: 'shop',
        EngineVersion: '16.6',
        ...(inStandby(question) ? { EngineVersion: version, ...change } : {}),
      },
    ],
  });
const encrypted = { StorageEncrypted: true, KmsKeyId: 'key-1' };
const key = (KeyState: string) => ({ 'kms:DescribeKey': { KeyMetadata: { KeyState, KeyManager: 'CUSTOMER' } } });
/** The blog of the example, whose traffic moves by its record. */
const BY_RECORD = buildTestConfig().applications['blog'] ?? getShop();
/** The shop, whose traffic moves by routing controls. */
const BY_CONTROLS = getShop(byControls(buildTestConfig()));
/** The endpoints of these regions answer so, and the others with a state. */
const endpoints = (regions: RegExp, answer: () => object) => ({
  'route53-recovery-cluster:GetRoutingControlState': ({ region }: ReadRequest<unknown>) =>
    regions.test(region) ? answer() : { RoutingControlState: 'On' },
});
const IN_EUROPE =
  BY_CONTROLS.traffic.strategy === 'arc'
    ? BY_CONTROLS.traffic.endpoints.find((one) => one.includes('.eu-'))
    : undefined;
const silent = (): never => {
  throw new ReadError('silent', 'arc', 'it does not answer', 'wait');
};
const unknownControl = (): never => {
  throw gone('control');
};
const containers = (change: object) => ({
  'ecs:DescribeTaskDefinition': {
    taskDefinition: { containerDefinitions: [{ name: 'web', image: 'web:1', ...change }] },
  },
});
const instances = (standby: string | undefined, home: string) => (question: ReadRequest<unknown>) => {
  const DBInstanceClass = inStandby(question) ? standby : home;
  return { DBInstances: DBInstanceClass === undefined ? [] : [{ DBInstanceIdentifier: 'shop-1', DBInstanceClass }] };
};
/** Minimum and maximum of each side, in ACU. */
const serverless = (standby: readonly [number, number], home: readonly [number, number]) => ({
  'rds:DescribeDBInstances': instances('db.serverless', 'db.serverless'),
  'rds:DescribeDBClusters': (question: ReadRequest<unknown>) => {
    const [MinCapacity, MaxCapacity] = inStandby(question) ? standby : home;
    const range = { ServerlessV2ScalingConfiguration: { MinCapacity, MaxCapacity } };
    return { DBClusters: [{ DBClusterIdentifier: 'shop', EngineVersion: '16.6', ...range }] };
  },
});
const replication = (change: object) => ({
  's3:GetReplicationConfiguration': {
    ReplicationConfiguration: {
      Rules: [{ Status: 'Enabled', Destination: { Bucket: 'arn:aws:s3:::assets-usw2' }, ...change }],
    },
  },
});
const certificate = (Status: string, until: string) => ({
  'acm:DescribeCertificate': { Certificate: { Status, NotAfter: new Date(until) } },
});
const record = (change: object) => ({
  Name: 'shop.example.com.',
  Type: 'A',
  ...change,
});
const healthCheck = (change: object) => ({
  'route53:GetHealthCheck': {
    HealthCheck: { HealthCheckConfig: { Inverted: true, RequestInterval: 10, FailureThreshold: 3, ...change } },
  },
});

/** test/sim/broken-standby has a row for every check. */
const ROWS: { readonly [Id in ReadinessCheckId]?: readonly Row[] } = {
  'record-sets': [
    [
      'in a private zone',
      { 'route53:GetHostedZone': { HostedZone: { Name: 'example.com.', Config: { PrivateZone: true } } } },
      'fail: private-zone',
    ],
    [
      'the name is not there',
      { 'route53:ListResourceRecordSets': { ResourceRecordSets: [] } },
      ['fail: not-movable', 'Z0SHOPEXAMPLE'],
    ],
    [
      'one simple record where a failover pair should be',
      {
        'route53:ListResourceRecordSets': {
          ResourceRecordSets: [record({ AliasTarget: { DNSName: 'x.example.com' } })],
        },
      },
      ['fail: not-movable', 'shop-usw2.elb.us-west-2.amazonaws.com'],
    ],
  ],
  'health-check': [
    ['not inverted', healthCheck({ Inverted: false }), 'fail: not-inverted 5d1f6a3e-6f0e-4d0b-9f57-0a1b2c3d4e5f'],
    ['pinned', healthCheck({ Disabled: true }), 'warn: disabled 5d1f6a3e-6f0e-4d0b-9f57-0a1b2c3d4e5f'],
    [
      'slower than the configuration says',
      healthCheck({ RequestInterval: 30 }),
      'warn: differs 5d1f6a3e-6f0e-4d0b-9f57-0a1b2c3d4e5f 30 3',
    ],
  ],
  'engine-versions': [
    ['a minor version behind', { 'rds:DescribeDBClusters': cluster({}, '16.4') }, 'fail: differ 16.6 16.4'],
    ['a form that Muster does not know', { 'rds:DescribeDBClusters': cluster({}, 'next') }, 'warn: differ 16.6 next'],
  ],
  'kms-keys': [
    ['disabled', { 'rds:DescribeDBClusters': cluster(encrypted), ...key('Disabled') }, 'fail: Disabled key-1'],
    [
      'about to be deleted',
      { 'rds:DescribeDBClusters': cluster(encrypted), ...key('PendingDeletion') },
      'fail: PendingDeletion key-1',
    ],
    [
      'without a grant',
      { 'kms:ListGrants': { Grants: [] } },
      'warn: no-grant arn:aws:kms:us-west-2:111122223333:key/mrk-1',
    ],
    [
      'gone',
      {
        'kms:DescribeKey': () => {
          throw gone('key');
        },
      },
      'fail: absent arn:aws:kms:us-west-2:111122223333:key/mrk-1',
    ],
  ],
  'home-references': [
    [
      'an image in home',
      containers({ image: '1.dkr.ecr.us-east-1.amazonaws.com/web:1' }),
      'fail: image web web@us-west-2',
    ],
    [
      'a secret in home',
      containers({ secrets: [{ name: 'KEY', valueFrom: SECRET.replace('us-west-2', 'us-east-1') }] }),
      'fail: secret web KEY web@us-west-2',
    ],
    [
      'an address in home',
      containers({ environment: [{ name: 'QUEUE', value: 'https://sqs.us-east-1.amazonaws.com/1/q' }] }),
      'warn: variable web QUEUE web@us-west-2',
    ],
  ],
  images: [
    [
      'missing',
      {
        'ecr:DescribeImages': () => {
          throw gone('image');
        },
      },
      'fail: absent 111122223333.dkr.ecr.us-west-2.amazonaws.com/web:1',
    ],
    [
      'another than at home',
      {
        'ecs:DescribeTaskDefinition': (question: ReadRequest<unknown>) => ({
          taskDefinition: {
            containerDefinitions: [
              { name: 'web', image: `111122223333.dkr.ecr.${question.region}.amazonaws.com/web:1` },
            ],
          },
        }),
        'ecr:DescribeImages': (question: ReadRequest<unknown>) => ({
          imageDetails: [{ imageDigest: question.region }],
        }),
      },
      'warn: differs web web@us-west-2',
    ],
  ],
  parameters: [
    ['missing', { 'ssm:DescribeParameters': { Parameters: [] } }, 'fail: absent mode'],
    [
      'older than at home',
      {
        'ssm:DescribeParameters': (question: ReadRequest<unknown>) => ({
          Parameters: [{ Name: 'mode', LastModifiedDate: new Date(inStandby(question) ? '2026-10-01' : '2026-11-01') }],
        }),
      },
      'warn: older mode',
    ],
  ],
  quotas: [
    ['too small for what runs', { 'servicequotas:GetServiceQuota': { Quota: { Value: 6 } } }, 'fail: desired 6 9'],
    ['too small for the most', { 'servicequotas:GetServiceQuota': { Quota: { Value: 10 } } }, 'warn: max 10 36'],
    [
      'never raised, so that the default counts',
      {
        'servicequotas:GetServiceQuota': () => {
          throw gone('quota');
        },
      },
      'fail: desired 6 9',
    ],
  ],
  ...NEEDED,
  ...OF_SERVICES,
  tables: [
    [
      'no replica',
      {
        'dynamodb:DescribeTable': () => {
          throw gone('table');
        },
      },
      'fail: absent carts',
    ],
    [
      'another table of that name',
      { 'dynamodb:DescribeTable': { Table: { TableStatus: 'ACTIVE' } } },
      'fail: other carts',
    ],
    [
      'a replica that is being made',
      {
        'dynamodb:DescribeTable': {
          Table: { TableStatus: 'ACTIVE', Replicas: [{ RegionName: 'us-east-1', ReplicaStatus: 'CREATING' }] },
        },
      },
      'fail: ACTIVE CREATING carts',
    ],
  ],
  buckets: [
    ['switched off', replication({ Status: 'Disabled' }), 'fail: not-replicated assets-use1'],
    [
      'to another bucket',
      replication({ Destination: { Bucket: 'arn:aws:s3:::other' } }),
      'fail: not-replicated assets-use1',
    ],
    ['of one prefix', replication({ Prefix: 'orders/' }), 'fail: unselected assets-use1'],
    ['of tagged objects', replication({ Filter: { Tag: { Key: 'a', Value: 'b' } } }), 'fail: unselected assets-use1'],
    [
      'into an archive',
      replication({ Destination: { Bucket: 'arn:aws:s3:::assets-usw2', StorageClass: 'DEEP_ARCHIVE' } }),
      'fail: archive assets-use1',
    ],
    [
      'without the objects that have a KMS key',
      {
        's3:GetEncryptionConfiguration': {
          ServerSideEncryptionConfiguration: {
            Rules: [{ ApplyServerSideEncryptionByDefault: { SSEAlgorithm: 'aws:kms' } }],
          },
        },
      },
      'fail: kms assets-use1',
    ],
    ['without delete markers', replication({ Filter: { Prefix: '' } }), 'warn: delete-markers assets-use1'],
    ['in S3’s old format, which copies them', replication({ Prefix: '' }), 'warn: metrics assets-use1'],
    ['without metrics', replication({ DeleteMarkerReplication: { Status: 'Enabled' } }), 'warn: metrics assets-use1'],
    [
      'without a way home',
      replication({
        Destination: { Bucket: 'arn:aws:s3:::assets-usw2', Metrics: { Status: 'Enabled' } },
        DeleteMarkerReplication: { Status: 'Enabled' },
      }),
      'warn: not-replicated assets-usw2',
    ],
  ],
  certificates: [
    [
      'expired',
      certificate('EXPIRED', '2026-11-01'),
      'fail: EXPIRED arn:aws:acm:us-west-2:111122223333:certificate/1 2026-11-01',
    ],
    [
      'about to end',
      certificate('ISSUED', '2026-12-01'),
      'warn: ends arn:aws:acm:us-west-2:111122223333:certificate/1 2026-12-01',
    ],
    [
      'never validated',
      { 'acm:DescribeCertificate': { Certificate: { Status: 'PENDING_VALIDATION' } } },
      'fail: PENDING_VALIDATION arn:aws:acm:us-west-2:111122223333:certificate/1 never-valid',
    ],
    [
      'behind no load balancer',
      { 'elasticloadbalancing:DescribeTargetGroups': { TargetGroups: [{}] } },
      'fail: unused arn:aws:elasticloadbalancing:us-west-2:111122223333:targetgroup/shop-web/fedcba9876543210',
    ],
  ],
  secrets: [
    [
      'missing',
      {
        'secretsmanager:DescribeSecret': () => {
          throw gone('secret');
        },
      },
      'fail: absent arn:aws:secretsmanager:us-west-2:111122223333:secret:shop-AbCdEf',
    ],
    [
      'older than at home',
      {
        'secretsmanager:DescribeSecret': (question: ReadRequest<unknown>) => ({
          Name: 'shop',
          LastChangedDate: new Date(inStandby(question) ? '2026-10-01' : '2026-11-01'),
        }),
      },
      'warn: older arn:aws:secretsmanager:us-west-2:111122223333:secret:shop-AbCdEf',
    ],
  ],
  'routing-controls': [
    ['silent at every endpoint', endpoints(/./, silent), 'fail: no-endpoint', BY_CONTROLS],
    ['silent at most endpoints', endpoints(/^(us|eu)-/, silent), ['warn: few-endpoints', 'eu-west-1'], BY_CONTROLS],
    ['unknown to every endpoint', endpoints(/./, unknownControl), 'fail: absent control', BY_CONTROLS],
    [
      'unknown to an endpoint of another cluster',
      endpoints(/^eu-/, unknownControl),
      [`warn: endpoint ${IN_EUROPE}`, 'does not know'],
      BY_CONTROLS,
    ],
    [
      'not seen',
      endpoints(/./, () => ({})),
      'unknown: nonsense route53-recovery-cluster:GetRoutingControlState',
      BY_CONTROLS,
    ],
  ],
  'accelerated-recovery': [
    [
      'off',
      { 'route53:GetHostedZone': { HostedZone: { Name: 'example.com.', Features: {} } } },
      'warn: zone Z0SHOPEXAMPLE',
      BY_RECORD,
    ],
    [
      'locked',
      {
        'route53:GetHostedZone': {
          HostedZone: { Name: 'example.com.', Features: { AcceleratedRecoveryStatus: 'ENABLING_HOSTED_ZONE_LOCKED' } },
        },
      },
      'warn: zone Z0SHOPEXAMPLE locked',
      BY_RECORD,
    ],
    ['not seen', { 'route53:GetHostedZone': {} }, 'unknown: nonsense route53:GetHostedZone', BY_RECORD],
  ],
  'instance-class': [
    [
      'smaller',
      { 'rds:DescribeDBInstances': instances('db.r6g.large', 'db.r6g.4xlarge') },
      'warn: smaller shop-1 db.r6g.large db.r6g.4xlarge',
    ],
    ['none', { 'rds:DescribeDBInstances': instances(undefined, 'db.r6g.large') }, 'fail: none shop-usw2'],
    [
      'serverless with lower limits',
      serverless([0, 2], [8, 128]),
      'warn: limits shop [{"MinCapacity":0,"MaxCapacity":2},{"MinCapacity":8,"MaxCapacity":128}]',
    ],
  ],
  ttl: [
    [
      'five minutes',
      {
        'route53:ListResourceRecordSets': {
          ResourceRecordSets: [record({ TTL: 300, ResourceRecords: [{ Value: '192.0.2.1' }] })],
        },
      },
      'warn: record shop.example.com A 300',
    ],
    [
      'by muster.yaml',
      {},
      'warn: configured 120',
      { ...getShop(), traffic: { ...getShop().traffic, ...{ ttl_s: 120 } } },
    ],
  ],
};

const EVERY = Object.entries(ROWS).flatMap(([id, rows]) =>
  rows.map((row) => ({ id: id as ReadinessCheckId, what: row[0], row })),
);

test.each(EVERY)('the check $id does not pass: $what', async ({ id, row: [, answers, finds, app] }) => {
  const all = await runCheckWith(getReadinessCheck(id), { ...HEALTHY_ANSWERS, ...answers }, app);
  const first = all.find((one) => one.verdict !== 'pass');
  const [found, named = ''] = [finds].flat();
  expect(first).toMatchObject({ what: expect.stringContaining(named), fix: expect.any(String) });
  expect(`${first?.verdict}: ${first?.id}`).toBe(found);
});
