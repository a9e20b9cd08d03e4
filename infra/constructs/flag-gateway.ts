import { Duration } from 'aws-cdk-lib';
import { MathExpression } from 'aws-cdk-lib/aws-cloudwatch';
import type { Construct } from 'constructs';
import { listStopStrategyApplications } from '../../core/traffic/stop/rules.ts';
import type { DeploymentTarget } from '../deployment-target.ts';
import { type Alarms, createLambdaMetric } from './alarms.ts';
import { Gateway, type GatewayLimit } from './gateway.ts';

/** The number of Route 53 health checkers: two in each of eight regions. */
const CHECKER_COUNT = 16;
const HEADROOM_FACTOR = 25;
const MIN_REQUESTS_PER_S = 500;
/** All APIs of an account and region share a quota. Its lowest default is 2,500 a second, with a burst of 1,250. */
const MAX_LIMIT: GatewayLimit = { requests_perS: 2_000, burstCount: 1_000 };
const ALARM_PERIOD_S = 300;

/**
 * Returns a rate limit far above the total rate of Route 53's checkers. A throttled request would look as if the S3
 * flag were absent, and route users back to the home region.
 */
export function computeFlagLimit(intervals_s: readonly number[]): GatewayLimit {
  const checks_perS = intervals_s.reduce((sum, interval_s) => sum + CHECKER_COUNT / interval_s, 0);
  const wanted_perS = Math.max(MIN_REQUESTS_PER_S, Math.round(checks_perS * HEADROOM_FACTOR));
  return {
    requests_perS: Math.min(wanted_perS, MAX_LIMIT.requests_perS),
    burstCount: Math.min(wanted_perS, MAX_LIMIT.burstCount),
  };
}

/** Creates the HTTP API for an account's flag endpoints. It is separate, so a flood on Slack's API cannot throttle it. */
export function addFlagGateway(scope: Construct, { prefix, scopedConfig }: DeploymentTarget, alarms: Alarms): Gateway {
  const intervals_s = listStopStrategyApplications(scopedConfig).map(([, traffic]) => traffic.interval_s);
  const gateway = new Gateway(scope, 'FlagGateway', `${prefix}-flags`, computeFlagLimit(intervals_s));
  alarms.add({
    kind: 'flag',
    description: 'The API of the flags answers 5xx: it cannot call a function, or a function cannot read its flag.',
    metric: gateway.createMetric('5xx', ALARM_PERIOD_S / 60),
    threshold: 1,
  });
  return gateway;
}

/**
 * Returns the alarm metric for a flag endpoint behind API Gateway. The API's 4xx metric cannot tell a 429 or a missing
 * route from the normal 404 of an unset flag, so this uses the function's invocation count. Too few invocations mean
 * that the API rejects requests, and too many mean a flood.
 */
export function createGatewayFlagMetric(
  deployment: DeploymentTarget,
  functionName: string,
  interval_s: number,
): MathExpression {
  const expectedCount = (CHECKER_COUNT * ALARM_PERIOD_S) / interval_s;
  return new MathExpression({
    expression: `IF((asked > ${expectedCount / 2}) AND (asked < ${expectedCount * HEADROOM_FACTOR}), FILL(failed, 0) + FILL(throttled, 0), 1)`,
    usingMetrics: {
      asked: createLambdaMetric(deployment, functionName, 'Invocations'),
      failed: createLambdaMetric(deployment, functionName, 'Errors'),
      throttled: createLambdaMetric(deployment, functionName, 'Throttles'),
    },
    period: Duration.seconds(ALARM_PERIOD_S),
    label: 'answers that the health check cannot use',
  });
}
