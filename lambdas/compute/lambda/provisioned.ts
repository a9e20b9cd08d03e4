import {
  DeleteProvisionedConcurrencyConfigCommand,
  GetFunctionConcurrencyCommand,
  type LambdaClient,
  ListTagsCommand,
  PutProvisionedConcurrencyConfigCommand,
  paginateListProvisionedConcurrencyConfigs,
  TagResourceCommand,
  UntagResourceCommand,
} from '@aws-sdk/client-lambda';
import {
  formatProvisionCommand,
  getQualifier,
  listRecordedProvisions,
  PROVISIONED_TAG_PREFIX,
} from '../../../core/compute/lambda/provisioned.ts';
import { isNotFoundError, toCallFailure } from '../../base/errors.ts';
import type { RecordNote } from '../client.ts';
import { waitForTurn } from './pacing.ts';

/** Returns the requested counts by qualified ARN. */
async function readProvisioned(
  client: LambdaClient,
  quotaKey: string,
  FunctionName: string,
): Promise<Map<string, number>> {
  const counts = new Map<string, number>();
  await waitForTurn(quotaKey);
  for await (const page of paginateListProvisionedConcurrencyConfigs({ client }, { FunctionName }))
    for (const config of page.ProvisionedConcurrencyConfigs ?? [])
      counts.set(config.FunctionArn ?? '', config.RequestedProvisionedConcurrentExecutions ?? 0);
  return counts;
}

/** Removes a function's provisioned concurrency, but only once its tags or a note hold the counts. Returns false if it has none. */
export async function removeProvisioned(
  lambda: LambdaClient,
  quotaKey: string,
  name: string,
  recordNote?: RecordNote,
): Promise<boolean> {
  const counts = await readProvisioned(lambda, quotaKey, name);
  const [firstArn] = counts.keys();
  if (firstArn === undefined) return false;

  const Resource = firstArn.slice(0, firstArn.lastIndexOf(':'));
  const tags = [...counts].map(([arn, count]) => [PROVISIONED_TAG_PREFIX + getQualifier(arn), String(count)]);
  await waitForTurn(quotaKey);
  await lambda.send(new TagResourceCommand({ Resource, Tags: Object.fromEntries(tags) })).catch((error: unknown) => {
    const { kind, text } = toCallFailure(error);
    if (kind !== 'refused' || recordNote === undefined) throw error;

    const region = Resource.split(':')[3] ?? '';
    const words = `Muster removes the provisioned concurrency of ${name} in ${region} to stop it, and cannot restore that. When the function runs again, run the commands below. Lambda has refused the tag for the counts: ${text}`;
    const commands = [...counts].map(([arn, count]) => formatProvisionCommand(region, name, getQualifier(arn), count));
    return recordNote({ region, words, commands });
  });

  for (const arn of counts.keys()) {
    await waitForTurn(quotaKey);
    const input = { FunctionName: name, Qualifier: getQualifier(arn) };
    await lambda.send(new DeleteProvisionedConcurrencyConfigCommand(input)).catch(ignoreNotFound);
  }
  return true;
}

/**
 * Requests what a stop has removed from a function that runs again, and does not wait for the allocation. Returns false
 * if Lambda refuses a request, as it does during a canary. That request keeps its tag.
 */
export async function restoreProvisioned(lambda: LambdaClient, quotaKey: string, arn: string): Promise<boolean> {
  await waitForTurn(quotaKey);
  const answer = await lambda.send(new ListTagsCommand({ Resource: arn })).catch(ignoreNotFound);
  const recorded = listRecordedProvisions(answer?.Tags ?? {});
  if (recorded.length === 0) return true;

  const FunctionName = arn.slice(arn.lastIndexOf(':') + 1);
  await waitForTurn(quotaKey);
  const reservation = await lambda.send(new GetFunctionConcurrencyCommand({ FunctionName }));
  if (reservation.ReservedConcurrentExecutions === 0) return true;

  const present = await readProvisioned(lambda, quotaKey, FunctionName);
  let isComplete = true;
  for (const { qualifier: Qualifier, count } of recorded) {
    // A count that a deployment or auto scaling has set since is newer than the tag.
    if (!present.has(`${arn}:${Qualifier}`)) {
      if (count === undefined) continue;
      await waitForTurn(quotaKey);
      const input = { FunctionName, Qualifier, ProvisionedConcurrentExecutions: count };
      const isAccepted = await lambda.send(new PutProvisionedConcurrencyConfigCommand(input)).then(() => true, isGone);
      isComplete &&= isAccepted;
      if (!isAccepted) continue;
    }
    await waitForTurn(quotaKey);
    await lambda.send(new UntagResourceCommand({ Resource: arn, TagKeys: [PROVISIONED_TAG_PREFIX + Qualifier] }));
  }
  return isComplete;
}

/** Returns whether a refusal means that a deployment has deleted the alias or version, which then needs nothing. */
function isGone(error: unknown): boolean {
  if (toCallFailure(error).kind !== 'refused') throw error;
  return isNotFoundError(error);
}

function ignoreNotFound(error: unknown): undefined {
  if (!isNotFoundError(error)) throw error;
  return undefined;
}
