import type { NewEvent } from '../../../core/events/events.ts';
import { listSkippedServices } from '../../../core/steps/scale-out/skipped.ts';
import { listFunctionNotes, servesUsersByFunctions } from '../../../core/steps/verify/stopped-functions.ts';
import type { StepContext } from '../../runner/step.ts';
import type { GoalObservation } from '../goal-state.ts';
import { observeStandbyServices } from '../prewarm/step.ts';

type Readings = GoalObservation['services'];

/** Reads the functions whose start people have skipped. `verify` does not wait for them, but must not call users served. */
export function observeSkippedFunctions(context: StepContext): Promise<Readings> {
  const skippedNames = listSkippedServices(context.operation).map(({ name }) => name);
  const services = context.app.services.filter((one) => servesUsersByFunctions(one) && skippedNames.includes(one.name));
  return observeStandbyServices({ ...context, app: { ...context.app, services } }, undefined, 'each');
}

export const listFunctionEvents = (readings: Readings, { app, operation }: StepContext): readonly NewEvent[] =>
  app.services
    .flatMap((service) => {
      const reading = readings.find((one) => one?.known && one.value.name === service.name);
      return reading?.known ? listFunctionNotes(operation, service, reading.value) : [];
    })
    .map((note) => ({ type: 'step-noted', by: 'step:verify', data: { step: 'verify', note } }));
