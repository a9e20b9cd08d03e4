import { LambdaClient } from '@aws-sdk/client-lambda';
import { usesApiGateway } from '../../../core/base/entrance.ts';
import { getDeployedFunctionName } from '../../../core/base/names.ts';
import { readGatewayUrl } from '../../aws/gateway-url.ts';
import { createClientConfig, STANDARD_RETRY } from '../../base/clients.ts';
import { isNotFoundError } from '../../base/errors.ts';
import type { Dependencies } from '../../engine/dependencies.ts';

/**
 * Returns a refusal text if the new muster.yaml changes `deployment.entrance`, or else undefined. The receiver function
 * still shows the old setting, because CloudFormation updates it only after this check.
 */
export async function findEntranceChange({
  config,
  environment: { region, prefix },
}: Dependencies): Promise<string | undefined> {
  const lambda = new LambdaClient(createClientConfig(region, STANDARD_RETRY));
  try {
    const hasGateway = (await readGatewayUrl(lambda, getDeployedFunctionName(prefix, 'slack'))) !== undefined;
    if (hasGateway === usesApiGateway(config)) return undefined;
    const deployed = hasGateway ? 'api-gateway' : 'function-url';
    return `deployment.entrance cannot change after the first deployment, because Slack and the health checks would lose their URLs. Nothing was changed. Set it back to ${deployed}. To change it, remove Muster and deploy it again: docs/guides/upgrade-and-remove.md#remove-muster`;
  } catch (error) {
    // The first deployment has no receiver yet.
    if (isNotFoundError(error)) return undefined;
    throw error;
  }
}
