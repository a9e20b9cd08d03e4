import type { OwnStepConfig, OwnStepPoint } from '../../../core/base/config/own-steps.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { buildOwnStepEvent, findOwnStep } from '../../../core/plan/own-steps.ts';
import { getApprovedApp } from '../../../core/plan/terms.ts';
import type { OwnStepDefinition } from '../../../core/steps/own/definition.ts';
import { listStoppedServices } from '../../../core/steps/verify/stopped-functions.ts';
import type { Decision, Step, StepContext } from '../../runner/step.ts';
import { callOwnFunction, OWN_CALL_INTERVAL_S, type OwnFunctionAnswer } from './call.ts';

/**
 * Returns the step that invokes a team's function or asks its question. Only the function knows its progress, so
 * `observe` makes the calls. The step's single change does nothing but record the first call in advance and check for
 * an abort.
 */
export function createOwnStep(definition: OwnStepDefinition): Step<OwnFunctionAnswer | undefined, undefined> {
  const { ownStepPoint } = definition;
  return {
    definition,
    getTimeLimit_s: (_, operation) =>
      60 * (findOwnStep(ownStepPoint, getApprovedApp(operation), operation.plan)?.within_minutes ?? 0),
    atLimit: 'pause',
    pollInterval_s: OWN_CALL_INTERVAL_S,
    observe: async ({ app, operation, state }) => {
      const functionName = getOwnStep(ownStepPoint, operation).function;
      if (functionName === undefined || !state?.acts.length) return undefined;
      return callOwnFunction(app, functionName, buildOwnStepEvent(operation.id, ownStepPoint, operation.plan));
    },
    decide: (answer, context) =>
      answer === undefined ? decideStart(ownStepPoint, context) : decideAnswer(answer, context),
    perform: async () => undefined,
  };
}

function getOwnStep(point: OwnStepPoint, operation: Operation): OwnStepConfig {
  const step = findOwnStep(point, getApprovedApp(operation), operation.plan);
  if (step === undefined) throw new Error(`the operation has no step at ${point}`);
  return step;
}

function decideStart(point: OwnStepPoint, { operation }: StepContext): Decision<undefined> {
  // Run `served` only after a verified move, because it may announce publicly that users are served.
  const isVerified = operation.steps.get('verify')?.outcome === 'done' && listStoppedServices(operation).length === 0;
  if (point === 'served' && !isVerified) {
    return { do: 'done', outcome: 'unconfirmed', detail: 'not run, because the move was not verified: do it by hand' };
  }
  const { function: name, ask: question = '', undo } = getOwnStep(point, operation);
  if (name === undefined) return { do: 'pause', why: question, options: { isQuestion: true } };
  const region = operation.plan.to;
  const call = buildOwnStepEvent(operation.id, point, operation.plan);
  const change = { resource: { kind: 'function', name }, region, before: 'undone', after: 'called', call } as const;
  return {
    do: 'change',
    changes: [{ action: undefined, act: { kind: 'call-function', name, region }, ...(undo && { change }) }],
  };
}

function decideAnswer({ status, description }: OwnFunctionAnswer, { state }: StepContext): Decision<undefined> {
  if (status === 'done') return { do: 'done', outcome: 'done', detail: description };
  if (status === 'failed') return { do: 'pause', why: description };
  // Use the fixed interval only until a Retry. After that, slow down like any step, to protect the execution's history
  // limit.
  return { do: 'wait', why: description, ...(state?.retryCount === 0 && { every_s: OWN_CALL_INTERVAL_S }) };
}
