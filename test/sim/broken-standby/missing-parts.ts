import { byControls } from '../../../sandbox/rehearsal/scenarios/arc.ts';
import { CACHES } from '../../../sandbox/rehearsal/scenarios/aws.ts';
import { withIsolation } from '../../../sandbox/rehearsal/scenarios/isolation.ts';
import { OWN_STEPS, withSteps } from '../../../sandbox/rehearsal/scenarios/own-steps.ts';
import { HEADLESS, SMALL, withAddInstance } from '../../../sandbox/rehearsal/scenarios/standby-instance.ts';
import { MOSTLY_SPOT, suspendScaling } from '../../../sandbox/world/capacity.ts';
import { KEY_ID } from '../../../sandbox/world/seed-databases.ts';
import { ACCOUNT } from '../../../sandbox/world/world.ts';
import { HOME, STANDBY } from '../../sandbox/world/bare-world.ts';
import { type Account, type Break, BY_RECORD, behindApiGateway, EC2, REPLICA, withShopChange } from './account.ts';

const runMostlyOnSpot = ({ ecs }: Account) => ecs.setCapacityProviders(STANDBY, 'shop', 'web', MOSTLY_SPOT);

const VpcId = 'vpc-shop';
const PLAIN_RECORD = {
  config: BY_RECORD,
  plant: ({ upsert }: Account) =>
    upsert({ Name: 'shop.example.com', Type: 'A', TTL: 300, ResourceRecords: [{ Value: '203.0.113.9' }] }),
};

const addSecondProvider = ({ upsert }: Account) =>
  upsert({
    Name: 'example.com',
    Type: 'NS',
    TTL: 3_600,
    ResourceRecords: [{ Value: 'ns-1.awsdns-01.com.' }, { Value: 'NS1.example.net.' }],
  });

/** A part of the standby is missing, too small or out of order. */
export const MISSING_PARTS: readonly Break[] = [
  ['record-sets', 'fail: points to neither target', PLAIN_RECORD],
  [
    'controllers',
    'warn: external-dns manages shop.example.com',
    {
      config: BY_RECORD,
      plant: ({ upsert }) =>
        upsert({
          Name: 'cname-shop.example.com',
          Type: 'TXT',
          TTL: 300,
          ResourceRecords: [{ Value: '"heritage=external-dns,external-dns/owner=main"' }],
        }),
    },
  ],
  [
    'region-header',
    `warn: API Gateway in ${STANDBY} shows its region in no`,
    { config: behindApiGateway('Z2OJLYMUO9EFXC'), canLocateGateway: async (_, side) => side === 'home' },
  ],
  ['ttl', 'warn: set it to 60 s or less', PLAIN_RECORD],
  ['name-servers', 'warn: also lists ns1.example.net, and a promote or failback does not', addSecondProvider],
  [
    'name-servers',
    'warn: and a failback does not',
    { config: withSteps({ ready: { ...OWN_STEPS.ready, on: ['promote'] } }), plant: addSecondProvider },
  ],
  [
    'health-check',
    'warn: --failure-threshold 3',
    ({ call }) =>
      call(
        'route-53',
        'UpdateHealthCheck',
        { HealthCheckId: '5d1f6a3e-6f0e-4d0b-9f57-0a1b2c3d4e5f', FailureThreshold: 5 },
        HOME,
      ),
  ],
  [
    'routing-controls',
    'fail: there is no routing control',
    {
      config: byControls,
      plant: ({
        shop: {
          config: { traffic },
        },
      }) =>
        'controls' in traffic &&
        Object.assign(traffic, { controls: { ...traffic.controls, standby: `${traffic.controls.standby}0` } }),
    },
  ],
  [
    'accelerated-recovery',
    'warn: aws route53 update-hosted-zone-features',
    {
      config: BY_RECORD,
      plant: ({ call }) =>
        call(
          'route-53',
          'UpdateHostedZoneFeatures',
          { HostedZoneId: 'Z0SHOPEXAMPLE', EnableAcceleratedRecovery: false },
          HOME,
        ),
    },
  ],
  ['read-replica', 'fail: does not follow', { config: REPLICA, changes: { replicaBrokenFor_ms: 3_600_000 } }],
  ['engine-versions', 'fail: shop-usw2 --engine-version 16.6', { changes: { standbyVersion: '16.4' } }],
  ['instance-class', 'warn: shop-usw2-1 --db-instance-class', { changes: SMALL }],
  ['instance-class', 'fail: has no instance', { changes: HEADLESS }],
  [
    'instance-class',
    'fail: does not support global databases',
    {
      config: (config) =>
        withAddInstance(
          withShopChange(({ database }) => ({
            database: { ...database, addInstance: { class: 'db.t3.medium' } } as typeof database,
          }))(config),
        ),
    },
  ],
  ['kms-keys', 'fail: aws kms enable-key --region us-west-2', ({ kms }) => kms.setState(STANDBY, KEY_ID, 'Disabled')],
  [
    'home-references',
    'warn: API of web names us-east-1',
    ({ setVariable }) => setVariable(`https://api.${HOME}.example.com`, 'API'),
  ],
  [
    'home-references',
    'warn: CACHE of web names us-east-1',
    ({ setVariable }) => setVariable('rediss://master.shop.abc123.use1.cache.amazonaws.com', 'CACHE'),
  ],
  [
    'launch-templates',
    'fail: of the launch template',
    {
      config: EC2,
      plant: async ({ call, ec2 }) => {
        const groups = JSON.stringify(await call('auto-scaling', 'DescribeAutoScalingGroups', {}));
        ec2.putLaunchTemplate(STANDBY, /lt-[0-9a-f]+/.exec(groups)?.[0] ?? '', undefined);
      },
    },
  ],
  [
    'images',
    'fail: aws ecr put-replication-configuration',
    ({ setContainer }) => setContainer({ image: `${ACCOUNT}.dkr.ecr.${STANDBY}.amazonaws.com/web:2` }),
  ],
  [
    'secrets',
    'fail: aws secretsmanager replicate-secret-to-regions',
    ({ setContainer }) =>
      setContainer({
        secrets: [{ name: 'PASSWORD', valueFrom: `arn:aws:secretsmanager:${STANDBY}:${ACCOUNT}:secret:gone-AbCdEf` }],
      }),
  ],
  [
    'parameters',
    'fail: aws ssm put-parameter --region us-west-2 --name gone',
    ({ setContainer }) => setContainer({ secrets: [{ name: 'MODE', valueFrom: 'gone' }] }),
  ],
  [
    'roles',
    'fail: aws iam create-role --role-name gone',
    ({ setContainer }) => setContainer({}, { executionRoleArn: `arn:aws:iam::${ACCOUNT}:role/gone` }),
  ],
  [
    'execution-roles',
    'warn: allow the role shop-tasks ecr:BatchGetImage and ecr:GetDownloadUrlForLayer on arn:aws:ecr:us-west-2:',
    ({ iam }) =>
      iam.seedRole('shop-tasks', [
        { Effect: 'Allow', Action: 'ecr:GetAuthorizationToken', Resource: '*' },
        { Effect: 'Allow', Action: 'ecr:*', Resource: 'arn:aws:ecr:us-east-1:*' },
      ]),
  ],
  [
    'quotas',
    'warn: --service-code fargate',
    ({ quotas }) => quotas.seedQuota(STANDBY, 'fargate', 'L-3032A538', undefined),
  ],
  ['lambda-concurrency', 'fail: --service-code lambda', ({ world }) => world.lambda.limitConcurrency(STANDBY, 80)],
  [
    'own-steps',
    'fail: the function gone of steps.capacity does not exist',
    {
      config: withSteps({ capacity: OWN_STEPS.capacity }),
      plant: ({ shop }) =>
        Object.assign(shop.config, { steps: { capacity: { ...OWN_STEPS.capacity, function: 'gone' } } }),
    },
  ],
  [
    'zones',
    'warn: has subnets in us-west-2a only',
    ({ ec2 }) =>
      ec2.seedNetwork(STANDBY, {
        subnets: ['a', 'b', 'c'].map((zone) => ({
          SubnetId: `subnet-shop-${zone}`,
          VpcId,
          AvailabilityZone: `${STANDBY}a`,
          AvailableIpAddressCount: 4_000,
        })),
      }),
  ],
  [
    'tables',
    'fail: aws dynamodb update-table',
    {
      config: withShopChange(() => ({ data: [{ kind: 'dynamodb-table', name: 'carts' }] })),
      plant: ({ dynamodb }) =>
        dynamodb.createTable({ name: 'carts', region: STANDBY, key: { partition: { name: 'id', type: 'S' } } }),
    },
  ],
  [
    'buckets',
    'fail: files-use1 is not replicated',
    {
      config: withShopChange(() => ({ data: [{ kind: 's3-bucket', home: 'files-use1', standby: 'files-usw2' }] })),
      plant: ({ s3 }) => s3.seedBucket({ name: 'files-use1', region: HOME, versioning: 'Enabled' }),
    },
  ],
  [
    'queues',
    'fail: --queue-name gone',
    {
      changes: { queues: [{ home: 'jobs', standby: 'jobs' }] },
      plant: ({ setVariable }) => setVariable(`https://sqs.${STANDBY}.amazonaws.com/${ACCOUNT}/gone`, 'QUEUE'),
    },
  ],
  [
    'user-pools',
    'fail: aws cognito-idp create-user-pool-replica',
    ({ userPools }) => userPools.seedUserPool(`${HOME}_shop00000`, { users: 23_456, replicas: {} }),
  ],
  ['database-proxies', 'warn: aws rds create-db-proxy --region us-west-2', ({ setContainer }) => setContainer({})],
  [
    'registries',
    'warn: logs of web pulls fluent-bit:3',
    ({ setContainer }) => setContainer({ name: 'logs', image: 'fluent-bit:3' }),
  ],
  [
    'file-systems',
    'warn: web mounts the EFS file system fs-0bbb',
    ({ setContainer }) =>
      setContainer(
        {},
        { volumes: [{ name: 'tmp' }, { name: 'files', efsVolumeConfiguration: { fileSystemId: 'fs-0bbb' } }] },
      ),
  ],
  [
    'caches',
    'warn: aws elasticache create-global-replication-group',
    { config: withShopChange(() => ({ caches: CACHES })), plant: ({ caches }) => caches.seedCache(HOME, 'shop') },
  ],
  [
    'target-groups',
    'fail: users are sent to shop-web, which is empty',
    {
      changes: { blueGreen: ['web'] },
      plant: ({ changeListener, shop }) =>
        changeListener({
          DefaultActions: [{ Type: 'forward', TargetGroupArn: shop.config.services[0]?.standby.targetGroupArn }],
        }),
    },
  ],
  [
    'capacity-providers',
    'warn: FARGATE_SPOT alone',
    ({ ecs }) => ecs.setCapacityProviders(STANDBY, 'shop', 'web', [{ capacityProvider: 'FARGATE_SPOT' }]),
  ],
  ['capacity-providers', 'warn: active tasks on FARGATE_SPOT', runMostlyOnSpot],
  [
    'quotas',
    'fail: Fargate Spot in us-west-2 may run 0 vCPUs',
    (account) => {
      runMostlyOnSpot(account);
      account.quotas.seedQuota(STANDBY, 'fargate', 'L-36FBB829', 0);
    },
  ],
  [
    'deployments',
    'warn: let it end, or roll it back',
    ({ ecs, call }) => {
      ecs.setStartFailure(STANDBY, 'shop', 'web', 'CannotPullContainerError');
      return call('ecs', 'UpdateService', { cluster: 'shop', service: 'web', forceNewDeployment: true });
    },
  ],
  [
    'scaling',
    'warn: a promote resumes it',
    ({ world }) => suspendScaling(world, { application: 'shop', service: 'web', side: 'standby' }),
  ],
  [
    'address-ranges',
    'warn: both have 10.0.4.0/22',
    ({ ec2 }) => {
      for (const region of [HOME, STANDBY]) ec2.seedNetwork(region, { attachments: [{ VpcId, State: 'available' }] });
      ec2.seedNetwork(STANDBY, { vpcs: [{ VpcId, CidrBlockAssociationSet: [{ CidrBlock: '10.0.4.0/22' }] }] });
    },
  ],
  [
    'isolation',
    'warn: the transit gateway tgw-1, which a live drill does not block',
    {
      config: withIsolation('shop'),
      plant: ({ ec2 }) =>
        ec2.seedNetwork(STANDBY, {
          routeTables: [
            {
              RouteTableId: `rtb-of-${VpcId}`,
              VpcId,
              Routes: [{ TransitGatewayId: 'tgw-1' }],
              Associations: [{ Main: true }],
            },
          ],
        }),
    },
  ],
];
