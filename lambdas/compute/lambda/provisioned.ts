import {
  DeleteProvisionedConcurrencyConfigCommand,
  type LambdaClient,
  ListProvisionedConcurrencyConfigsCommand,
  ListTagsCommand,
  PutProvisionedConcurrencyConfigCommand,
  TagResourceCommand,
  UntagResourceCommand,
} from '@aws-sdk/client-lambda';
import { listRemovedProvisions, PROVISIONED_TAG_PREFIX } from '../../../core/compute/lambda/provisioned.ts';
import { isNotFoundError } from '../../base/errors.ts';
import { waitForTurn } from './pacing.ts';

/** Records a function's provisioned concurrency, and then removes it. Returns false if it has none. */
export async function removeProvisioned(lambda: LambdaClient, quotaKey: string, arn: string): Promise<boolean> {
  await waitForTurn(quotaKey);
  const answer = await lambda.send(new ListProvisionedConcurrencyConfigsCommand({ FunctionName: arn }));
  const configs = answer.ProvisionedConcurrencyConfigs ?? [];

  for (const { FunctionArn = '', RequestedProvisionedConcurrentExecutions: count } of configs) {
    const Qualifier = FunctionArn.split(':')[7];
    await waitForTurn(quotaKey);
    const Tags = { [`${PROVISIONED_TAG_PREFIX}${Qualifier}`]: String(count) };
    await lambda.send(new TagResourceCommand({ Resource: arn, Tags }));
    await waitForTurn(quotaKey);
    await lambda.send(new DeleteProvisionedConcurrencyConfigCommand({ FunctionName: arn, Qualifier }));
  }
  return configs.length > 0;
}

/** Requests what a stop has removed. Lambda allocates it within minutes, and runs the function on demand until then. */
export async function restoreProvisioned(lambda: LambdaClient, quotaKey: string, arn: string): Promise<void> {
  const { Tags = {} } = await lambda.send(new ListTagsCommand({ Resource: arn }));

  for (const [Qualifier, ProvisionedConcurrentExecutions] of listRemovedProvisions(Tags)) {
    await waitForTurn(quotaKey);
    const input = { FunctionName: arn, Qualifier, ProvisionedConcurrentExecutions };
    // A deployment may have deleted the version.
    await lambda.send(new PutProvisionedConcurrencyConfigCommand(input)).catch((error: unknown) => {
      if (!isNotFoundError(error)) throw error;
    });
    await waitForTurn(quotaKey);
    await lambda.send(new UntagResourceCommand({ Resource: arn, TagKeys: [`${PROVISIONED_TAG_PREFIX}${Qualifier}`] }));
  }
}
