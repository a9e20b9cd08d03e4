import { ApplicationAutoScaling } from '@aws-sdk/client-application-auto-scaling';
import { EC2 } from '@aws-sdk/client-ec2';
import { ECS } from '@aws-sdk/client-ecs';
import { ElasticLoadBalancingV2 } from '@aws-sdk/client-elastic-load-balancing-v2';
import { RDS } from '@aws-sdk/client-rds';
import { Route53 } from '@aws-sdk/client-route-53';
import { SecretsManager } from '@aws-sdk/client-secrets-manager';

export const [HOME, STANDBY] = ['us-east-2', 'us-west-2'] as const;
export const DOMAIN = 'shop.example.com';
export const CREDENTIALS = { accessKeyId: 'AKIDEXAMPLE', secretAccessKey: 'example' };

/** What the test reads and changes in moto, beside Terraform. */
export class Account {
  readonly #endpoint: string;

  constructor(endpoint: string) {
    this.#endpoint = endpoint;
  }

  getOptions(region: string) {
    return { region, endpoint: this.#endpoint, credentials: CREDENTIALS };
  }

  /** muster.yaml demands an id that begins with Z, as AWS's do. One in 36 of moto's does. */
  async createZone(): Promise<string> {
    const route53 = new Route53(this.getOptions(STANDBY));
    for (let attempt = 0; ; attempt += 1) {
      const { HostedZone } = await route53.createHostedZone({ Name: 'example.com', CallerReference: `${attempt}` });
      const Id = HostedZone?.Id?.replace('/hostedzone/', '') ?? '';
      if (Id.startsWith('Z')) return Id;
      await route53.deleteHostedZone({ Id });
    }
  }

  async readPassword(region: string): Promise<string | undefined> {
    const secrets = new SecretsManager(this.getOptions(region));
    return (await secrets.getSecretValue({ SecretId: 'shop/database-password' })).SecretString;
  }

  /** Changes what a promote or a failback changes: the writer, the capacity of both regions, and the record. */
  async moveTo(active: string, HostedZoneId: string): Promise<void> {
    const rds = new RDS(this.getOptions(active));
    const TargetDbClusterIdentifier = (await rds.describeDBClusters({})).DBClusters?.[0]?.DBClusterArn;
    await rds.switchoverGlobalCluster({ GlobalClusterIdentifier: 'shop', TargetDbClusterIdentifier });
    for (const region of [HOME, STANDBY]) {
      const count = region === active ? 3 : 0;
      await new ECS(this.getOptions(region)).updateService({ cluster: 'shop', service: 'web', desiredCount: count });
      await new ApplicationAutoScaling(this.getOptions(region)).registerScalableTarget({
        ServiceNamespace: 'ecs',
        ScalableDimension: 'ecs:service:DesiredCount',
        ResourceId: 'service/shop/web',
        MinCapacity: count,
        MaxCapacity: count,
      });
    }
    const [balancer] = await this.listBalancers(active);
    const AliasTarget = {
      DNSName: balancer?.DNSName,
      HostedZoneId: balancer?.CanonicalHostedZoneId,
      EvaluateTargetHealth: false,
    };
    await new Route53(this.getOptions(STANDBY)).changeResourceRecordSets({
      HostedZoneId,
      ChangeBatch: { Changes: [{ Action: 'UPSERT', ResourceRecordSet: { Name: DOMAIN, Type: 'A', AliasTarget } }] },
    });
  }

  async listBalancers(region: string) {
    return (await new ElasticLoadBalancingV2(this.getOptions(region)).describeLoadBalancers({})).LoadBalancers ?? [];
  }

  /** Returns the inbound ports of the security groups of a region, by their names. */
  async readInboundPorts(region: string): Promise<Readonly<Record<string, readonly (number | undefined)[]>>> {
    const { SecurityGroups = [] } = await new EC2(this.getOptions(region)).describeSecurityGroups({});
    return Object.fromEntries(
      SecurityGroups.map((one) => [one.GroupName, (one.IpPermissions ?? []).map(({ FromPort }) => FromPort)]),
    );
  }

  /** Returns the names of load balancers, databases, secrets and records. */
  async listResources(HostedZoneId: string): Promise<readonly (string | undefined)[]> {
    const names: (string | undefined)[] = [];
    for (const region of [HOME, STANDBY]) {
      const { DBClusters = [] } = await new RDS(this.getOptions(region)).describeDBClusters({});
      const { SecretList = [] } = await new SecretsManager(this.getOptions(region)).listSecrets({});
      names.push(
        ...(await this.listBalancers(region)).map((one) => one.LoadBalancerArn),
        ...DBClusters.map((one) => one.DBClusterArn),
        ...SecretList.map((one) => one.ARN),
      );
    }
    const { GlobalClusters = [] } = await new RDS(this.getOptions(HOME)).describeGlobalClusters({});
    const { ResourceRecordSets = [] } = await new Route53(this.getOptions(STANDBY)).listResourceRecordSets({
      HostedZoneId,
    });
    return [
      ...names,
      ...GlobalClusters.map((one) => one.GlobalClusterArn),
      ...ResourceRecordSets.filter(({ Type }) => Type !== 'NS' && Type !== 'SOA').map((one) => one.Name),
    ];
  }
}
