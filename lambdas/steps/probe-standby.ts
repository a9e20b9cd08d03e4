import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { known, type Observed, unknown } from '../../core/base/observed.ts';
import { getStepData } from '../../core/engine/step-data.ts';
import { isStandbyEmpty, listBalancedServicesIdleAtZero } from '../../core/plan/idle-services.ts';
import { testRecord } from '../../core/steps/test-record/definition.ts';
import { type ProbeResponse, resolveFirstAddress, sendHttpsRequest } from '../aws/web.ts';
import { tryCall } from '../base/errors.ts';
import type { StepContext } from '../engine/runner/step.ts';

const RESOLVE_TIMEOUT_MS = 3_000;

/**
 * Returns an address of the standby's load balancer. It comes from the test name if resolvers answer it, and else from
 * the load balancer's own name. Unknown if nothing would answer there.
 */
export async function resolveStandbyAddress({
  app,
  operation,
}: Pick<StepContext, 'app' | 'operation'>): Promise<Observed<string>> {
  const { drill, traffic, verify } = app;
  if (isStandbyEmpty(app) && drill?.scaleOut_percent === undefined) {
    return unknown(
      `${listBalancedServicesIdleAtZero(app).join(', ')} has no task while ${app.standby} stands by: write drill.scaleOut_percent of the application into muster.yaml, and a share is started for the checks`,
    );
  }
  const hasTestRecord = getStepData(operation, testRecord)?.checks.some(({ result }) => result === 'pass') === true;
  const target = (hasTestRecord ? drill?.record : undefined) ?? traffic.standby.target;
  const addressResult = await tryCall(resolveFirstAddress(verify.resolvers, target, RESOLVE_TIMEOUT_MS));
  if (!addressResult.ok) return unknown(`${target} has no address (${addressResult.failure.text})`);
  return addressResult.value === undefined ? unknown(`${target} has no address`) : known(addressResult.value);
}

/**
 * Sends a request as the load balancer needs it. The load balancer chooses the certificate by the name in the TLS
 * handshake, and its rules may check the Host header (Elastic Load Balancing, "Host conditions", "SNI"). Both are the
 * users' name, or `drill.host`.
 */
export function sendToStandby(
  { drill }: Pick<ApplicationConfig, 'drill'>,
  url: string,
  address: string,
  timeout_ms: number,
): Promise<ProbeResponse> {
  const target = new URL(url);
  if (drill?.host !== undefined) target.hostname = drill.host;
  return sendHttpsRequest('GET', target.href, address, timeout_ms);
}
