import { isServiceUp } from '../../../core/aws/capacity.ts';
import type { ServiceObserved } from '../../../core/aws/topology.ts';
import type { Observed } from '../../../core/base/observed.ts';
import { isSameResource } from '../../../core/base/resources.ts';
import { shortenKeepingCause } from '../../../core/base/shorten.ts';
import { isRescueMove } from '../../../core/operation/entrances.ts';
import { isAskingAboutStall } from '../../../core/operation/stall.ts';
import { secondsSince } from '../../../core/operation/waiting.ts';
import { isServerless } from '../../../core/plan/capacity/capacity-calls.ts';
import { getClientOptions } from '../../base/client-options.ts';
import { STANDARD_RETRY } from '../../base/clients.ts';
import { tryCallWithin } from '../../base/wait-budget.ts';
import { getComputeClient } from '../../compute/kinds.ts';
import type { PreviousObservation, StepContext } from '../../runner/step.ts';
import { type EntranceMark, markEntranceServices } from '../entrance-services.ts';
import { observeStandbyServices } from '../prewarm/step.ts';

export type StartingServices = readonly (Observed<ServiceObserved> &
  EntranceMark & { readonly startFailure?: string | undefined })[];

/** When to begin asking AWS why a service is late. Most starts finish sooner, which saves that call. */
const EXPLAIN_AFTER_S = 75;
const CALL_TIMEOUT_MS = 5_000;

/** Observes the target region's services, including AWS's reason for any that are slow to start. */
export async function observeStartingServices(
  context: StepContext,
  previous?: PreviousObservation<StartingServices>,
): Promise<StartingServices> {
  const { app, now_ms, operation, state } = context;
  // A rescue leaves functions that seem to run to `verify`, unless this step has tried to start some. A refusal that
  // changed nothing removes its act.
  const hasStartedFunctions = state?.acts.some(({ change }) =>
    app.services.some((service) => change && isServerless(service) && isSameResource(change.resource, service)),
  );
  const depth = isRescueMove(operation) && !hasStartedFunctions && state?.refusal === undefined ? 'sample' : 'each';
  const observations = await markEntranceServices(
    context,
    app.services,
    observeStandbyServices(context, previous, depth),
    previous?.observation,
  );
  const isResting = state?.status === 'paused' && !isAskingAboutStall(state);
  if (secondsSince(state?.startedAt, now_ms) < EXPLAIN_AFTER_S || isResting) return observations;
  return Promise.all(
    observations.map(async (observation, index) => {
      const service = app.services[index];
      if (!service || !observation.known || isServiceUp(observation.value, observation.value.desired))
        return observation;
      if (previous !== undefined) return { ...observation, startFailure: previous.observation[index]?.startFailure };
      const client = getComputeClient(service, operation.plan.to, 'standby', getClientOptions(app, STANDARD_RETRY));
      const result = await tryCallWithin(
        CALL_TIMEOUT_MS,
        'AWS',
        client.findStartFailure(Date.parse(operation.request.draftedAt)),
      );
      return result.ok && result.value
        ? { ...observation, startFailure: shortenKeepingCause(result.value, 250) }
        : observation;
    }),
  );
}
