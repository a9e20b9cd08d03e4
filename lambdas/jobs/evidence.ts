import { GetEventSourceMappingCommand, LambdaClient } from '@aws-sdk/client-lambda';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { formatReplayWarning, isGlobalTableStream, listPossibleReplayers } from '../../core/data/streams.ts';
import { findUnsafeFinding } from '../../core/evidence/verdict/planned-refusal.ts';
import type { EarlierEvidence } from '../../core/plan/assessment/assessment.ts';
import { getBestEffortOptions } from '../base/client-options.ts';
import { createClientConfig } from '../base/clients.ts';
import { tryCall } from '../base/errors.ts';
import { INTERACTIVE_LIMITS } from '../plan/limits.ts';

/**
 * Brings readiness's findings about queues and streams up to date, because muster.yaml may have changed since its last
 * run. If AWS does not show a mapping in time, the finding decides.
 */
export async function withCurrentJobEvidence(
  app: ApplicationConfig,
  pendingEvidence: Promise<EarlierEvidence>,
): Promise<EarlierEvidence> {
  const workers = listPossibleReplayers(app);
  const [recorded, mappings] = await Promise.all([
    pendingEvidence,
    Promise.all(workers.map(({ standby }) => tryCall(readEventSourceArn(app, app.standby, standby.uuid)))),
  ]);
  const { replayingWorkers = [], unlistedQueues = [], unsafeFindings = [], ...evidence } = recorded;

  const replayers = workers.flatMap(({ name }, index) => {
    const mapping = mappings[index];
    const doesReplay = mapping?.ok ? isGlobalTableStream(app, mapping.value) : replayingWorkers.includes(name);
    return doesReplay ? [name] : [];
  });

  const { leaveOut = [] } = app.readiness ?? {};
  const isAccepted = leaveOut.some(({ check }) => check === 'pending-jobs');
  const queues = unlistedQueues.filter(
    (name) => !isAccepted && !app.queues?.some(({ home, standby }) => home === name || standby === name),
  );
  const unsafe = findUnsafeFinding(unsafeFindings, app);

  return {
    ...(unsafe && {
      unsafeMove: { what: unsafe.what, fix: `${unsafe.fix}. Muster sees a change in AWS at its next hourly check` },
    }),
    ...evidence,
    ...(replayers.length > 0 && { replayWarning: formatReplayWarning(replayers) }),
    ...(queues.length > 0 && { unlistedQueues: queues }),
  };
}

export async function readEventSourceArn(app: ApplicationConfig, region: string, UUID: string) {
  // A plan waits this long for a lost home anyway, so the read delays no rescue.
  const options = getBestEffortOptions(app, INTERACTIVE_LIMITS.home_ms);
  const lambda = new LambdaClient(createClientConfig(region, options));
  return (await lambda.send(new GetEventSourceMappingCommand({ UUID }))).EventSourceArn;
}
