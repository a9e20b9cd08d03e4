import { GetEventSourceMappingCommand, LambdaClient } from '@aws-sdk/client-lambda';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { formatReplayWarning, isGlobalTableStream, listPossibleReplayers } from '../../core/data/streams.ts';
import type { EarlierEvidence } from '../../core/plan/assessment/assessment.ts';
import { describeWaitingJobs } from '../../core/plan/job-notices.ts';
import { createQueueClients } from '../aws/queues.ts';
import { getBestEffortOptions } from '../base/client-options.ts';
import { createClientConfig } from '../base/clients.ts';
import { tryCall } from '../base/errors.ts';
import { INTERACTIVE_LIMITS } from './limits.ts';

/**
 * Brings readiness's findings about queues and streams up to date, because muster.yaml may have changed since its last
 * run. If Lambda does not show a mapping in time, the finding decides.
 */
export async function withCurrentJobEvidence(
  app: ApplicationConfig,
  pendingEvidence: Promise<EarlierEvidence>,
): Promise<EarlierEvidence> {
  const workers = listPossibleReplayers(app);
  const [{ replayingWorkers = [], unlistedQueues = [], filledQueues: _, ...evidence }, unsafeMove, mappings] =
    await Promise.all([
      pendingEvidence,
      pendingEvidence.then(({ filledQueues = [] }) => findWaitingJobs(app, filledQueues)),
      Promise.all(workers.map(({ standby }) => tryCall(readEventSourceArn(app, standby.uuid)))),
    ]);

  const replayers = workers.flatMap(({ name }, index) => {
    const mapping = mappings[index];
    const doesReplay = mapping?.ok ? isGlobalTableStream(app, mapping.value) : replayingWorkers.includes(name);
    return doesReplay ? [name] : [];
  });

  const isAccepted = app.readiness?.leaveOut.some(({ check }) => check === 'pending-jobs');
  const queues = unlistedQueues.filter(
    (name) => !isAccepted && !app.queues?.some(({ home, standby }) => home === name || standby === name),
  );

  return {
    ...(unsafeMove && { unsafeMove }),
    ...evidence,
    ...(replayers.length > 0 && { replayWarning: formatReplayWarning(replayers) }),
    ...(queues.length > 0 && { unlistedQueues: queues }),
  };
}

/** Counts again, because people may have emptied the queue since. It reads nothing unless readiness has a finding. */
async function findWaitingJobs(
  app: ApplicationConfig,
  filledQueues: readonly string[],
): Promise<EarlierEvidence['unsafeMove']> {
  const openQueue = createQueueClients(app.standby, getBestEffortOptions(app, INTERACTIVE_LIMITS.home_ms));
  const pairs = (app.queues ?? []).filter(({ home }) => filledQueues.includes(home));
  const states = await Promise.all(pairs.map(({ standby }) => openQueue(standby).observe()));
  const pair = pairs.find((_, index) => !states[index]?.ok || states[index].value.visible > 0);
  return pair && describeWaitingJobs(app, pair);
}

async function readEventSourceArn(app: ApplicationConfig, UUID: string): Promise<string | undefined> {
  // A plan waits this long for a lost home anyway, so the read delays no rescue.
  const options = getBestEffortOptions(app, INTERACTIVE_LIMITS.home_ms);
  const lambda = new LambdaClient(createClientConfig(app.standby, options));
  return (await lambda.send(new GetEventSourceMappingCommand({ UUID }))).EventSourceArn;
}
