import { Duration, RemovalPolicy, Stack } from 'aws-cdk-lib';
import { CfnApi, CfnIntegration, CfnRoute, CfnStage } from 'aws-cdk-lib/aws-apigatewayv2';
import { Metric } from 'aws-cdk-lib/aws-cloudwatch';
import { type Alias, CfnPermission, type Function as LambdaFunction } from 'aws-cdk-lib/aws-lambda';
import { LogGroup, RetentionDays } from 'aws-cdk-lib/aws-logs';
import { Construct } from 'constructs';
import { GATEWAY_URL_VARIABLE } from '../../core/base/endpoint-gateway.ts';
import { acknowledgeNag } from './acknowledge.ts';

export interface GatewayLimit {
  readonly requests_perS: number;
  readonly burstCount: number;
}

/** The rate limit for Slack, terminals and webhooks. The burst allows simultaneous alerts for 100 applications. */
export const CALLER_LIMIT: GatewayLimit = { requests_perS: 50, burstCount: 100 };

interface GatewayRoute {
  readonly routeKey: string;
  readonly lambda: LambdaFunction;
  readonly alias?: Alias | undefined;
  readonly authorizationType: 'NONE' | 'AWS_IAM';
}

/** `$default` is the only stage whose name does not become part of the URL's path. */
const STAGE = '$default';
/** Includes `integrationErrorMessage`, the only field that shows why the API could not invoke a function. */
const ACCESS_LOG_FORMAT =
  '$context.requestId $context.identity.sourceIp $context.routeKey $context.status $context.integrationErrorMessage';

/** An HTTP API with a throttled stage. Its functions get the payload format 2.0, as from a function URL. */
export class Gateway extends Construct {
  readonly url: string;
  readonly #apiId: string;

  constructor(scope: Construct, id: string, name: string, limit: GatewayLimit) {
    super(scope, id);
    const api = new CfnApi(this, 'Api', { name, protocolType: 'HTTP' });
    const logGroup = new LogGroup(this, 'Logs', {
      logGroupName: `/aws/vendedlogs/apigateway/${name}`,
      retention: RetentionDays.THREE_MONTHS,
      removalPolicy: RemovalPolicy.DESTROY,
    });
    new CfnStage(this, 'Stage', {
      apiId: api.ref,
      stageName: STAGE,
      autoDeploy: true,
      defaultRouteSettings: { throttlingRateLimit: limit.requests_perS, throttlingBurstLimit: limit.burstCount },
      accessLogSettings: { destinationArn: logGroup.logGroupArn, format: ACCESS_LOG_FORMAT },
    });
    this.#apiId = api.ref;
    this.url = `${api.attrApiEndpoint}/`;
  }

  /** `route` is `stage/method/path`. */
  formatRouteArn(route: string): string {
    return Stack.of(this).formatArn({ service: 'execute-api', resource: this.#apiId, resourceName: route });
  }

  /**
   * Adds a route to a function. The route depends on the stage and the invoke permission, so it works once it is
   * created.
   */
  addRoute(scope: Construct, id: string, { routeKey, lambda, alias, authorizationType }: GatewayRoute): CfnRoute {
    const { functionArn } = alias ?? lambda;
    lambda.addEnvironment(GATEWAY_URL_VARIABLE, this.url);
    const permission = new CfnPermission(scope, `${id}GatewayPermission`, {
      action: 'lambda:InvokeFunction',
      functionName: functionArn,
      principal: 'apigateway.amazonaws.com',
      // No `sourceAccount`: the ARN contains the account, and AWS does not document `aws:SourceAccount` for HTTP APIs.
      sourceArn: this.formatRouteArn('*'),
    });
    const integration = new CfnIntegration(scope, `${id}Integration`, {
      apiId: this.#apiId,
      integrationType: 'AWS_PROXY',
      integrationUri: functionArn,
      payloadFormatVersion: '2.0',
    });
    const target = `integrations/${integration.ref}`;
    const route = new CfnRoute(scope, id, { apiId: this.#apiId, routeKey, authorizationType, target });
    route.node.addDependency(permission, this.node.findChild('Stage'));
    if (authorizationType === 'NONE')
      acknowledgeNag(route, 'AwsSolutions-APIG4', 'Slack, incident tools and Route 53 cannot sign AWS requests.');
    return route;
  }

  /** https://docs.aws.amazon.com/apigateway/latest/developerguide/http-api-metrics.html */
  createMetric(metricName: 'Count' | '5xx', period_minutes: number): Metric {
    return new Metric({
      namespace: 'AWS/ApiGateway',
      metricName,
      dimensionsMap: { ApiId: this.#apiId },
      statistic: 'Sum',
      period: Duration.minutes(period_minutes),
    });
  }
}
