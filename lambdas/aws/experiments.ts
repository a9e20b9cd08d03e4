import { FisClient, GetExperimentCommand, StartExperimentCommand, StopExperimentCommand } from '@aws-sdk/client-fis';
import { cachePerRegion, createClientConfig, type RetryPolicy } from '../base/clients.ts';

/**
 * One short attempt, because the step retries by itself. An unresponsive FIS must not delay the step's checks of
 * whether users are served.
 */
const FIS_RETRY: RetryPolicy = { timeout_ms: 5_000, attempts: 1, isBestEffort: false };
const getClient = cachePerRegion((region, policy: RetryPolicy) => new FisClient(createClientConfig(region, policy)));

/** Returns the experiment's id. The same token gives the same experiment (FIS API reference, StartExperiment). */
export async function startExperiment(region: string, templateId: string, clientToken: string): Promise<string> {
  const command = new StartExperimentCommand({ experimentTemplateId: templateId, clientToken });
  const { experiment } = await getClient(region, FIS_RETRY).send(command);
  if (experiment?.id === undefined) throw new Error('FIS named no experiment');
  return experiment.id;
}

export const readExperiment = async (region: string, id: string) =>
  (await getClient(region, FIS_RETRY).send(new GetExperimentCommand({ id }))).experiment;

export async function stopExperiment(region: string, id: string): Promise<void> {
  await getClient(region, FIS_RETRY).send(new StopExperimentCommand({ id }));
}
