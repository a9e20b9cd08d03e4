import { CfnResource, Duration, Fn, RemovalPolicy } from 'aws-cdk-lib';
import type { IFunction } from 'aws-cdk-lib/aws-lambda';
import { CfnHealthCheck, CfnRecordSet } from 'aws-cdk-lib/aws-route53';
import { BlockPublicAccess, Bucket, BucketEncryption, type IBucket } from 'aws-cdk-lib/aws-s3';
import { Construct } from 'constructs';
import { formatFlagPath, formatGatewayFlagPath } from '../../core/aws/flag-path.ts';
import type { RecordSet } from '../../core/aws/record-sets.ts';
import { AWAIT_HEALTH_CHECK_FUNCTION, FLAG_ENDPOINT_FUNCTION } from '../../core/operations/functions.ts';
import { buildFailoverPairSets, type StopTraffic } from '../../core/traffic/stop/pair.ts';
import type { DeploymentTarget } from '../deployment-target.ts';
import { getFlagEndpointGrants } from '../grants.ts';
import { acknowledgeNag } from './acknowledge.ts';
import type { Gateway } from './gateway.ts';
import { MusterFunction } from './muster-function.ts';
import { addPublicUrl } from './receiver-url.ts';

interface StopSwitchProps {
  readonly deployment: DeploymentTarget;
  readonly application: string;
  readonly traffic: StopTraffic;
  readonly flagBucket: IBucket;
  /** The function that waits until a health check has data. */
  readonly awaitHealthCheckFunction: IFunction;
  /** Undefined if the endpoint gets a function URL. */
  readonly gateway: Gateway | undefined;
}

/** The flags of every application; versioned, so that it stays known who set and who removed one. */
export function createFlagBucket(scope: Construct, id: string, bucketName: string): Bucket {
  const bucket = new Bucket(scope, id, {
    bucketName,
    versioned: true,
    encryption: BucketEncryption.S3_MANAGED,
    blockPublicAccess: BlockPublicAccess.BLOCK_ALL,
    enforceSSL: true,
    // A flag that is set routes users, so deleting the stack must not remove it.
    removalPolicy: RemovalPolicy.RETAIN_ON_UPDATE_OR_DELETE,
    lifecycleRules: [{ noncurrentVersionExpiration: Duration.days(400) }],
  });
  acknowledgeNag(
    bucket,
    'AwsSolutions-S1',
    'Two objects at most are written here in a year; the ledger has who did and why.',
  );
  return bucket;
}

/**
 * "Standby takes over primary" for one application: an inverted health check watches a flag in the standby region, and a
 * failover pair of records follows it. Moving users takes one object and no control plane
 * (docs/start/traffic.md#the-traffic-strategy-stop; https://aws.amazon.com/blogs/networking-and-content-delivery/creating-disaster-recovery-mechanisms-using-amazon-route-53/).
 */
export class StopSwitch extends Construct {
  readonly healthCheckId: string;
  readonly endpointFunctionName: string;

  constructor(scope: Construct, id: string, props: StopSwitchProps) {
    super(scope, id);
    const { deployment, application, traffic, gateway } = props;
    const spec = { ...FLAG_ENDPOINT_FUNCTION, name: `${FLAG_ENDPOINT_FUNCTION.name}-${application}` };
    const { lambda } = new MusterFunction(this, 'Endpoint', {
      deployment,
      spec,
      grants: getFlagEndpointGrants(deployment, spec.name, traffic.flag),
      hasQuietLogs: true,
      environment: { FLAG_BUCKET: traffic.flag.bucket, FLAG_KEY: traffic.flag.key },
    });
    lambda.node.addDependency(props.flagBucket);
    this.endpointFunctionName = spec.name;
    // The route takes the function URL's id on purpose. CloudFormation refuses a template that changes the type of a resource,
    // so this stack, which has no deploy check, cannot change its entrance under a flag that holds users.
    const route = gateway?.addRoute(this, 'FlagUrl', {
      routeKey: `GET /${application}/{key+}`,
      lambda,
      authorizationType: 'NONE',
    });
    const host = Fn.select(2, Fn.split('/', gateway?.url ?? addPublicUrl(this, 'Flag', lambda)));
    // It names no regions, so it asks from all eight. The checkers of one region are then too few to decide.
    const flagCheck = new CfnHealthCheck(this, 'Check', {
      healthCheckConfig: {
        type: 'HTTPS',
        fullyQualifiedDomainName: host,
        port: 443,
        resourcePath:
          route === undefined ? formatFlagPath(traffic.flag.key) : formatGatewayFlagPath(application, traffic.flag.key),
        requestInterval: traffic.interval_s,
        failureThreshold: traffic.threshold,
        // Healthy while the flag is absent, and while its state is unknown: in doubt home keeps its users.
        inverted: true,
        enableSni: true,
      },
      healthCheckTags: [{ key: 'Name', value: `${deployment.prefix} ${application}: unhealthy while the flag exists` }],
    });
    if (route !== undefined) flagCheck.addResourceDependency(route);
    this.healthCheckId = flagCheck.attrHealthCheckId;
    // A new inverted check is unhealthy until it has data. A change of its interval also makes a new one.
    const healthCheckWaiter = new CfnResource(this, 'CheckHasData', {
      type: 'Custom::MusterAwaitCheck',
      properties: {
        ServiceToken: props.awaitHealthCheckFunction.functionArn,
        ServiceTimeout: String(AWAIT_HEALTH_CHECK_FUNCTION.timeout_s),
        HealthCheckId: flagCheck.attrHealthCheckId,
      },
    });
    const primaryCheck =
      traffic.homeCheckId === undefined
        ? flagCheck
        : new CfnHealthCheck(this, 'Both', {
            healthCheckConfig: {
              type: 'CALCULATED',
              childHealthChecks: [flagCheck.attrHealthCheckId, traffic.homeCheckId],
              // Both: home is healthy, and the flag is absent.
              healthThreshold: 2,
            },
            healthCheckTags: [
              { key: 'Name', value: `${deployment.prefix} ${application}: home is healthy and to be served` },
            ],
          });
    if (primaryCheck !== flagCheck) primaryCheck.addResourceDependency(healthCheckWaiter);
    // Records outlive the stack, or were never in it. Without its pinned check, PRIMARY would send users home.
    for (const check of [flagCheck, primaryCheck]) check.applyRemovalPolicy(RemovalPolicy.RETAIN_ON_UPDATE_OR_DELETE);
    if (traffic.recordsInStack === false) return;
    const recordSets = buildFailoverPairSets(traffic, primaryCheck.attrHealthCheckId);
    const addRecords = (failoverRole: string) =>
      recordSets.filter(({ Failover }) => Failover === failoverRole).map((set) => this.#addRecord(set, traffic));
    const primaries = addRecords('PRIMARY');
    for (const primary of primaries) primary.addResourceDependency(healthCheckWaiter);
    // A SECONDARY without its PRIMARY gets all users.
    for (const secondary of addRecords('SECONDARY')) {
      for (const primary of primaries) if (primary.name === secondary.name) secondary.addResourceDependency(primary);
    }
  }

  #addRecord(set: RecordSet, traffic: StopTraffic): CfnRecordSet {
    const { Name: name = '', Type: type = '', SetIdentifier = '', Failover = '', HealthCheckId, AliasTarget } = set;
    // The A records of the first name keep the ids that they have in stacks which are deployed.
    const nameSuffix = name === traffic.record ? '' : `-${name}`;
    const id = `${Failover === 'PRIMARY' ? 'Primary' : 'Secondary'}${type === 'A' ? '' : 'Ipv6'}${nameSuffix}`;
    const record = new CfnRecordSet(this, id, {
      hostedZoneId: traffic.hostedZoneId,
      name,
      type,
      setIdentifier: SetIdentifier,
      failover: Failover,
      ...(HealthCheckId === undefined ? {} : { healthCheckId: HealthCheckId }),
      aliasTarget: {
        dnsName: AliasTarget?.DNSName ?? '',
        hostedZoneId: AliasTarget?.HostedZoneId ?? '',
        evaluateTargetHealth: false,
      },
    });
    // Users resolve this record, so it stays when the stack no longer has it.
    record.applyRemovalPolicy(RemovalPolicy.RETAIN_ON_UPDATE_OR_DELETE);
    return record;
  }
}
