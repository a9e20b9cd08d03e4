import type { CloudFormationCustomResourceEvent } from 'aws-lambda';
import { respondToCloudFormation } from '../aws/custom-resource.ts';
import { setUserAgentTag } from '../base/clients.ts';
import { config } from '../base/config.ts';
import { readEnvironment } from '../base/environment.ts';
import { checkDeploy } from '../deploy-check/check-deploy.ts';
import { createLedger } from '../ledger/ledger.ts';

/** Tells CloudFormation whether it may change the stack. */
export async function handler(event: CloudFormationCustomResourceEvent): Promise<void> {
  setUserAgentTag('deploy-guard');
  const env = readEnvironment();
  const response = await checkDeploy(event, { config, environment: env, ledger: createLedger(env) });
  await respondToCloudFormation(event.ResponseURL, response);
}
