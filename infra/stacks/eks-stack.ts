import { CfnOutput, Duration, RemovalPolicy, type StackProps } from 'aws-cdk-lib';
import { Rule, RuleTargetInput, Schedule } from 'aws-cdk-lib/aws-events';
import { LambdaFunction as LambdaTarget } from 'aws-cdk-lib/aws-events-targets';
import { type IRole, ServicePrincipal } from 'aws-cdk-lib/aws-iam';
import {
  Architecture,
  type CfnFunction,
  Function as LambdaFunction,
  LoggingFormat,
  Runtime,
} from 'aws-cdk-lib/aws-lambda';
import { LogGroup, RetentionDays } from 'aws-cdk-lib/aws-logs';
import { Construct } from 'constructs';
import { getDeployedFunctionName, getLogGroupName } from '../../core/base/names.ts';
import { type EksCluster, getEksVariables, pickClusterConfig } from '../../core/compute/eks/clusters.ts';
import {
  type DriverVerb,
  getEksFunctionSuffix,
  getEksRoleName,
  listDriverVerbs,
} from '../../core/compute/eks/names.ts';
import type { CountObserveEvent } from '../../core/drivers/protocol.ts';
import { EKS_DRIVER_FUNCTION, NODE_VARIABLES } from '../../core/flows/functions.ts';
import { writeFunctionAsset } from '../constructs/function-asset.ts';
import { createRole } from '../constructs/policy.ts';
import type { DeploymentTarget } from '../deployment-target.ts';
import { getEksDriverGrants } from '../grants/eks.ts';
import { MusterBaseStack } from './base-stack.ts';

interface EksStackProps extends StackProps {
  readonly deployment: DeploymentTarget;
  /** The EKS clusters in this stack's region and account. */
  readonly clusters: readonly EksCluster[];
}

/** The driver of `kind: eks`: up to two functions for each cluster, and the one role that the clusters' access entries name. */
export class EksStack extends MusterBaseStack {
  constructor(scope: Construct, id: string, props: EksStackProps) {
    super(scope, id, props);
    const { deployment, clusters } = props;
    const grants = getEksDriverGrants(deployment, clusters);
    // Never change this construct id: a recreated role invalidates the clusters' access entries.
    const role = createRole(
      this,
      'Role',
      new ServicePrincipal('lambda.amazonaws.com'),
      grants,
      getEksRoleName(this.region),
    );
    for (const cluster of clusters)
      for (const verb of listDriverVerbs(deployment.scopedConfig.deployment))
        addDriverFunction(this, { deployment, cluster, verb, role });
    new CfnOutput(this, 'RoleArn', {
      value: role.roleArn,
      description: "The principal of each cluster's access entry",
    });
  }
}

interface DriverFunctionProps {
  readonly deployment: DeploymentTarget;
  readonly cluster: EksCluster;
  readonly verb: DriverVerb;
  readonly role: IRole;
}

function addDriverFunction(stack: EksStack, { deployment, cluster, verb, role }: DriverFunctionProps): void {
  const name = getEksFunctionSuffix(verb, cluster.cluster);
  const scope = new Construct(stack, name);
  const lambda = new LambdaFunction(scope, 'Function', {
    functionName: getDeployedFunctionName(name),
    runtime: Runtime.NODEJS_24_X,
    architecture: Architecture.ARM_64,
    handler: 'index.handler',
    code: writeFunctionAsset(
      scope,
      EKS_DRIVER_FUNCTION.bundle,
      pickClusterConfig(deployment.allAccountsConfig, cluster),
    ),
    role,
    timeout: Duration.seconds(EKS_DRIVER_FUNCTION.timeout_s),
    memorySize: EKS_DRIVER_FUNCTION.memory_mb,
    logGroup: new LogGroup(scope, 'Logs', {
      logGroupName: getLogGroupName(name),
      retention: RetentionDays.THREE_MONTHS,
      removalPolicy: RemovalPolicy.DESTROY,
    }),
    loggingFormat: LoggingFormat.JSON,
    environment: { ...NODE_VARIABLES, ...getEksVariables(cluster, verb) },
  });

  const { vpc, region, deployments } = cluster;
  if (vpc === undefined) return;
  // Set the VPC on the L1 resource. CDK's `vpc` property needs the VPC's id, and would add a managed policy to the
  // role.
  (lambda.node.defaultChild as CfnFunction).vpcConfig = {
    subnetIds: vpc.subnets,
    securityGroupIds: vpc.securityGroups,
  };

  // Invoke `set` daily with a read-only event, because a function in a VPC fails its first call after 14 idle days.
  // `observe` needs no such rule, because readiness calls it every hour.
  const [first] = deployments;
  if (verb !== 'set' || first === undefined) return;
  const { application, service } = first;
  const event: CountObserveEvent = { version: 1, do: 'observe', application, name: service.name, region };
  new Rule(scope, 'KeepActive', {
    // `muster discover` recognizes the rule by this name, and does not list it as one of the team's workers.
    ruleName: getDeployedFunctionName(name),
    schedule: Schedule.rate(Duration.days(1)),
    targets: [new LambdaTarget(lambda, { event: RuleTargetInput.fromObject(event) })],
  });
}
