import { UNSIGNED_RESPONSE_BODY } from '../../core/base/endpoint-gateway.ts';
import { NAME_PREFIX } from '../../core/base/names.ts';
import { formatLogCommand } from '../../core/base/printed-commands.ts';
import { fetchAndClose } from '../../lambdas/base/connections.ts';
import type { DeploymentTarget } from './deployment-target.ts';
import { bad, type DoctorFinding, ok, skipped } from './finding.ts';

const AREA = 'deployment';
const TIMEOUT_MS = 5_000;

/**
 * Checks that API Gateway routes to the Slack receiver: sends an unsigned request, and expects the receiver's 401. The
 * configuration is no proof, because the receiver's environment keeps the URL after the route is deleted.
 */
export async function checkReceiverRoute(url: string, { region }: DeploymentTarget): Promise<DoctorFinding> {
  const skip = (why: string): DoctorFinding =>
    skipped(AREA, {
      what: `not checked: whether ${url} reaches the receiver (${why})`,
      means: 'a missing route shows only in the next self-test',
      todo: 'run npx --no-install muster doctor from a network that reaches it',
    });
  try {
    const response = await fetchAndClose(url, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: '{}',
      redirect: 'manual',
      signal: AbortSignal.timeout(TIMEOUT_MS),
    });
    const { status } = response;
    if ((await response.text()) === UNSIGNED_RESPONSE_BODY && status === 401)
      return ok(AREA, 'API Gateway passes requests to the receiver');
    // A company's proxy or VPC endpoint can return these statuses. Slack's requests do not go through either.
    if (status === 403 || status === 407) return skip(`HTTP ${status}`);
    return bad(AREA, {
      what: `${url} answers ${status} in place of the receiver`,
      means: 'commands and approvals from Slack fail',
      todo: `read ${formatLogCommand(region, `/aws/vendedlogs/apigateway/${NAME_PREFIX}-slack`)}. 404 is a missing route or stage, 429 is a limit, and a line with 5xx names its cause. Restore a deleted part by hand: a deployment of the same template does not`,
    });
  } catch {
    return skip('no answer');
  }
}
