import type { Config } from '../../core/base/config/schema.ts';
import type { ReadinessCheckId } from '../../core/base/readiness-ids.ts';
import { HOME, STANDBY } from '../../sandbox/rehearsal/actions.ts';
import { KEY_ID } from '../../sandbox/world/seed.ts';
import { ACCOUNT, type World } from '../../sandbox/world/world.ts';

/** What the checks must find of the shop once `plantFaults` has been there, each with what it must say that fixes it. */
export const FOUND: Readonly<Partial<Record<ReadinessCheckId, string>>> = {
  'health-check':
    'aws route53 update-health-check --health-check-id 5d1f6a3e-6f0e-4d0b-9f57-0a1b2c3d4e5f --failure-threshold 3',
  'kms-keys': 'aws kms enable-key --region us-west-2',
  'home-references': 'register a task definition without us-east-1',
  images: 'aws ecr put-replication-configuration --region us-east-1',
  secrets: 'aws secretsmanager replicate-secret-to-regions --region us-east-1',
  parameters: 'aws ssm put-parameter --region us-west-2 --name gone',
  roles: 'aws iam create-role --role-name gone',
  quotas: 'aws service-quotas request-service-quota-increase --region us-west-2 --service-code fargate',
  'lambda-concurrency': 'aws service-quotas request-service-quota-increase --region us-west-2 --service-code lambda',
  zones: 'aws ecs update-service --region us-west-2 --cluster shop --service web --network-configuration',
  queues: 'aws sqs create-queue --region us-west-2 --queue-name gone',
  'user-pools': 'aws cognito-idp create-user-pool-replica --region us-east-1 --user-pool-id us-east-1_shop00000',
  'database-proxies': 'aws rds create-db-proxy --region us-west-2 --db-proxy-name shop',
  caches: 'aws elasticache create-global-replication-group --region us-east-1',
  certificates: 'aws acm describe-certificate --region us-west-2',
  deployments: 'let it end, or roll it back',
  scaling: 'a promote resumes it',
  'address-ranges': 'aws ec2 associate-vpc-cidr-block --region us-west-2 --vpc-id vpc-shop',
};

const OPERATOR = { name: 'operator', region: undefined };

/** And of the blog, as `faultyBlog` describes it, after `plantInBlog`. */
export const FOUND_IN_BLOG: Readonly<Partial<Record<ReadinessCheckId, string>>> = {
  'record-sets':
    'aws route53 list-resource-record-sets --hosted-zone-id Z0SHOPEXAMPLE --start-record-name blog.example.com',
  'engine-versions': 'aws rds modify-db-cluster --region us-west-2 --db-cluster-identifier blog-usw2 --engine-version',
  tables: 'aws dynamodb update-table --region us-east-2 --table-name posts',
  buckets: 'aws s3api put-bucket-replication --region us-east-2 --bucket blog-media-use2',
  'target-groups': 'targetgroup/blog-green/76543210fedcba98, or deploy the service again',
  'instance-class':
    'aws rds modify-db-instance --region us-west-2 --db-instance-identifier blog-usw2-1 --db-instance-class',
  'capacity-providers':
    'aws ecs update-service --region us-west-2 --cluster blog --service blog --capacity-provider-strategy',
  'accelerated-recovery': 'aws route53 update-hosted-zone-features --hosted-zone-id Z0SHOPEXAMPLE',
  ttl: 'set it to 60 s or less in the hosted zone Z0SHOPEXAMPLE',
  isolation: 'name the subnets of the tasks in us-west-2 in drill.isolate.subnets',
};

export function faultyBlog(config: Config): Config {
  const { blog } = config.applications;
  if (blog === undefined) throw new Error('muster.yaml has no blog');
  const drill = {
    smokeTests: [],
    tables: ['posts'],
    buckets: [{ home: 'blog-media-use2', standby: 'blog-media-usw2' }],
    isolate: { subnets: ['subnet-0a1b2c3d'], for_minutes: 5 },
  };
  const verify = { ...blog.verify, alarms: ['blog-errors'] };
  return { ...config, applications: { ...config.applications, blog: { ...blog, drill, verify } } };
}

export async function plantInBlog({ services, endpoint }: World): Promise<void> {
  const home = 'us-east-2';
  // A deployment moved the tasks, and another tool has set the listener back.
  const blue = `arn:aws:elasticloadbalancing:${STANDBY}:${ACCOUNT}:targetgroup/blog/76543210fedcba98`;
  const green = services.elb.seedTargetGroup({
    region: STANDBY,
    name: 'green',
    arn: blue.replace('/blog/', '/blog-green/'),
  });
  const behind = (targetGroupArn: string, alternateTargetGroupArn: string) => [
    { targetGroupArn, containerName: 'blog', containerPort: 8080, advancedConfiguration: { alternateTargetGroupArn } },
  ];
  services.ecs.seedService({
    region: STANDBY,
    cluster: 'blog',
    name: 'blog',
    taskDefinition: 'blog-blog',
    desiredCount: 1,
    loadBalancers: behind(blue, green),
    deployedTo: behind(green, blue),
  });
  services.ecs.setCapacityProviders(STANDBY, 'blog', 'blog', ['FARGATE_SPOT']);
  services.s3.seedBucket({ name: 'blog-media-use2', region: home, versioning: 'Enabled' });
  services.dynamodb.createTable({ name: 'posts', region: STANDBY, key: { partition: { name: 'id', type: 'S' } } });
  services.rds.seedGlobal({
    id: 'blog',
    engine: 'aurora-postgresql',
    engineVersion: '16.6',
    members: [
      { region: home, id: 'blog-use2', instances: [{ id: 'blog-use2-1', instanceClass: 'db.r6g.4xlarge' }] },
      {
        region: STANDBY,
        id: 'blog-usw2',
        engineVersion: '16.4',
        instances: [{ id: 'blog-usw2-1', instanceClass: 'db.r6g.large' }],
      },
    ],
  });
  const ResourceRecordSet = {
    Name: 'blog.example.com',
    Type: 'A',
    TTL: 300,
    ResourceRecords: [{ Value: '203.0.113.9' }],
  };
  const input = { HostedZoneId: 'Z0SHOPEXAMPLE', ChangeBatch: { Changes: [{ Action: 'UPSERT', ResourceRecordSet }] } };
  await endpoint.invoke('us-east-1', 'route-53', 'ChangeResourceRecordSets', input, OPERATOR);
  const features = { HostedZoneId: 'Z0SHOPEXAMPLE', EnableAcceleratedRecovery: false };
  await endpoint.invoke('us-east-1', 'route-53', 'UpdateHostedZoneFeatures', features, OPERATOR);
}

export async function plantFaults({ services, lambda, endpoint }: World): Promise<void> {
  const call = (region: string, service: string, action: string, input: object) =>
    endpoint.invoke(region, service, action, input, OPERATOR);
  services.kms.setState(STANDBY, KEY_ID, 'Disabled');
  services.ecs.seedTaskDefinition(STANDBY, {
    family: 'shop-web',
    cpu: '256',
    executionRoleArn: `arn:aws:iam::${ACCOUNT}:role/gone`,
    containerDefinitions: [
      {
        name: 'web',
        image: `${ACCOUNT}.dkr.ecr.${STANDBY}.amazonaws.com/web:2`,
        secrets: [
          { name: 'PASSWORD', valueFrom: `arn:aws:secretsmanager:${STANDBY}:${ACCOUNT}:secret:gone-AbCdEf` },
          { name: 'MODE', valueFrom: 'gone' },
        ],
        environment: [
          { name: 'API', value: `https://api.${HOME}.example.com` },
          { name: 'QUEUE', value: `https://sqs.${STANDBY}.amazonaws.com/${ACCOUNT}/gone` },
        ],
      },
    ],
  });
  // As in a new account: the default counts, which is below production's size.
  services.quotas.seedQuota(STANDBY, 'fargate', 'L-3032A538', undefined);
  lambda.limitConcurrency(STANDBY, 80);
  const CidrBlock = '10.0.0.0/16';
  const VpcId = 'vpc-shop';
  services.ec2.seedNetwork(HOME, { attachments: [{ VpcId, State: 'available' }] });
  services.ec2.seedNetwork(STANDBY, {
    vpcs: [{ VpcId, CidrBlock, CidrBlockAssociationSet: [{ CidrBlock }] }],
    attachments: [{ VpcId, State: 'available' }],
    subnets: ['a', 'b', 'c'].map((zone) => ({
      SubnetId: `subnet-shop-${zone}`,
      VpcId,
      AvailabilityZone: `${STANDBY}a`,
      AvailableIpAddressCount: 4_000,
    })),
  });
  services.userPools.seedUserPool(`${HOME}_shop00000`, { users: 23_456, replicas: {} });
  services.caches.seedCache(HOME, 'shop');
  services.acm.seedCertificate({
    arn: `arn:aws:acm:${STANDBY}:${ACCOUNT}:certificate/shop.example.com`,
    domain: 'shop.example.com',
    status: 'EXPIRED',
    notAfter: new Date('2026-11-01'),
  });
  await call('us-east-1', 'route-53', 'UpdateHealthCheck', {
    HealthCheckId: '5d1f6a3e-6f0e-4d0b-9f57-0a1b2c3d4e5f',
    FailureThreshold: 5,
  });
  await call(STANDBY, 'application-auto-scaling', 'RegisterScalableTarget', {
    ServiceNamespace: 'ecs',
    ResourceId: 'service/shop/web',
    ScalableDimension: 'ecs:service:DesiredCount',
    SuspendedState: { DynamicScalingOutSuspended: true },
  });
  services.ecs.setStartFailure(STANDBY, 'shop', 'web', 'CannotPullContainerError');
  await call(STANDBY, 'ecs', 'UpdateService', { cluster: 'shop', service: 'web', forceNewDeployment: true });
}
