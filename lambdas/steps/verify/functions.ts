import type { NewEvent } from '../../../core/events/events.ts';
import { listSkippedServices } from '../../../core/steps/scale-out/skipped.ts';
import { listFunctionNotes, servesUsersByFunctions } from '../../../core/steps/verify/stopped-functions.ts';
import { getClientOptions } from '../../base/client-options.ts';
import { STANDARD_RETRY } from '../../base/clients.ts';
import { toObserved, tryCall } from '../../base/errors.ts';
import { createCapacityClient } from '../../compute/capacity.ts';
import type { StepContext } from '../../runner/step.ts';
import type { GoalObservation } from '../goal-state.ts';

type Readings = GoalObservation['services'];

/** Reads the functions whose start people have skipped. `verify` does not wait for them, but must not call users served. */
export function observeSkippedFunctions({ app, operation }: StepContext): Promise<Readings> {
  const skippedNames = listSkippedServices(operation)
    .filter(servesUsersByFunctions)
    .map(({ name }) => name);
  const client = createCapacityClient(operation.plan.to, 'standby', getClientOptions(app, STANDARD_RETRY));
  return Promise.all(
    app.services.map(async (service) =>
      skippedNames.includes(service.name)
        ? toObserved(await tryCall(client.observeToStart(service, 'count')))
        : undefined,
    ),
  );
}

export const listFunctionEvents = (readings: Readings, { app, operation }: StepContext): readonly NewEvent[] =>
  app.services
    .flatMap((service, index) => {
      const reading = readings[index];
      return reading?.known ? listFunctionNotes(operation, service, reading.value) : [];
    })
    .map((note) => ({ type: 'step-noted', by: 'step:verify', data: { step: 'verify', note } }));
