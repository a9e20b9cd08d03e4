import { Route53Client } from '@aws-sdk/client-route-53';
import type { CloudFormationCustomResourceEvent } from 'aws-lambda';
import { findFlagEndpointFault } from '../../core/aws/checkers.ts';
import { findFlagRouteProblem } from '../../core/aws/flag-answer.ts';
import { ROUTE_53_REGION } from '../../core/aws/record-sets.ts';
import { truncateText } from '../../core/base/shorten.ts';
import { askFlag } from '../aws/ask-flag.ts';
import { respondToCloudFormation } from '../aws/custom-resource.ts';
import {
  HEALTH_CHECK_SETTLE_TIMEOUT_MINUTES,
  readHealthCheck,
  waitForSettledHealthCheck,
} from '../aws/health-check.ts';
import { createClientConfig, STANDARD_RETRY, setUserAgentTag } from '../base/clients.ts';
import { tryCall } from '../base/errors.ts';
import { sleep } from '../base/wait-budget.ts';

/**
 * A custom resource that delays the DNS records of the Stop stack until their health check has data. Until then an
 * inverted check is unhealthy, and Route 53 would send all users to the idle standby.
 */
export async function handler(event: CloudFormationCustomResourceEvent): Promise<void> {
  setUserAgentTag('await-check');
  const { RequestType, RequestId, StackId, LogicalResourceId, ResourceProperties } = event;
  const healthCheckId = String(ResourceProperties['HealthCheckId']);
  const result = await tryCall(
    RequestType === 'Delete' ? Promise.resolve(true) : waitForHealthCheckData(healthCheckId),
  );
  const isReady = result.ok && result.value;
  const why = result.ok
    ? `Route 53's checkers gave no steady result within ${HEALTH_CHECK_SETTLE_TIMEOUT_MINUTES} minutes`
    : truncateText(result.failure.text, 500);
  await respondToCloudFormation(event.ResponseURL, {
    Status: isReady ? 'SUCCESS' : 'FAILED',
    ...(isReady
      ? {}
      : {
          Reason: `The health check ${healthCheckId} is not ready, so no record uses it yet: ${why}. Deploy again.`,
        }),
    PhysicalResourceId: 'PhysicalResourceId' in event ? event.PhysicalResourceId : LogicalResourceId,
    RequestId,
    StackId,
    LogicalResourceId,
  });
}

async function waitForHealthCheckData(id: string): Promise<boolean> {
  const route53 = new Route53Client(createClientConfig(ROUTE_53_REGION, STANDARD_RETRY));
  const healthCheck = await readHealthCheck(route53, id);
  // A promote has disabled this health check to keep users in the standby. It is not new and sends no requests, so
  // there is no need to wait.
  if (healthCheck.Disabled === true) return true;
  const reports = await waitForSettledHealthCheck(route53, id, healthCheck, { getNow_ms: () => Date.now(), sleep });
  // An inverted check is the one that watches the S3 flag, so also validate that endpoint's responses.
  const fault = healthCheck.Inverted === true ? findFlagEndpointFault(reports ?? []) : undefined;
  if (fault !== undefined)
    throw new Error(
      `the flag's endpoint does not answer 404, so a promote could not move users ("${fault}"). Repair the endpoint`,
    );
  const routeProblem = await findFlagRouteProblem(healthCheck, askFlag);
  if (routeProblem !== undefined) throw new Error(routeProblem);
  return reports !== undefined;
}
