import { LambdaClient } from '@aws-sdk/client-lambda';
import { GATEWAY_URL_VARIABLE, usesApiGateway } from '../../core/base/endpoint-gateway.ts';
import { getDeployedFunctionName } from '../../core/base/names.ts';
import { formatOverrideCommand } from '../../core/base/printed-commands.ts';
import { parseOverrides } from '../../core/deploy-check/deploys.ts';
import { findReplacement } from '../../core/deploy-check/replacement.ts';
import { readFunctionVariables } from '../aws/gateway-url.ts';
import { createClientConfig, STANDARD_RETRY } from '../base/clients.ts';
import { isNotFoundError } from '../base/errors.ts';
import type { Dependencies } from '../ledger/dependencies.ts';

/**
 * Returns a refusal text if the new muster.yaml would replace another Muster or change `deployment.entrance`. The
 * receiver function still shows the old settings, because CloudFormation updates it only after this check.
 */
export async function findReceiverConflict(
  { config, environment: { region } }: Dependencies,
  overridesText: string,
): Promise<string | undefined> {
  const lambda = new LambdaClient(createClientConfig(region, STANDARD_RETRY));
  try {
    const variables = await readFunctionVariables(lambda, getDeployedFunctionName('slack'));
    const overrides = parseOverrides(overridesText);
    const replacement = findReplacement(config, region, variables);
    if (replacement !== undefined && !overrides.includes(replacement.override)) {
      const { what, todo, override } = replacement;
      return `Nothing was deployed: ${what}. Instead, ${todo}. To replace it, pass this value to muster package --deploy-during-operation, or run: ${formatOverrideCommand([...overrides, override])}`;
    }
    const hasGateway = GATEWAY_URL_VARIABLE in variables;
    if (hasGateway === usesApiGateway(config)) return undefined;
    const deployed = hasGateway ? 'api-gateway' : 'function-url';
    return `deployment.entrance cannot change after the first deployment, because Slack and the health checks would lose their URLs. Nothing was changed. Set it back to ${deployed}. To change it, remove Muster and deploy it again: docs/guides/upgrade-and-remove.md#remove-muster`;
  } catch (error) {
    // The first deployment has no receiver yet.
    if (isNotFoundError(error)) return undefined;
    throw error;
  }
}
