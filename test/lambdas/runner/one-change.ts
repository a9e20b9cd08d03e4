import { scaleOut as definition } from '../../../core/steps/scale-out/definition.ts';
import type { StepDependencies } from '../../../lambdas/runner/dependencies.ts';
import { runStep } from '../../../lambdas/runner/run.ts';
import type { Decision, Step, StepChange } from '../../../lambdas/runner/step.ts';
import { FAILOVER } from '../../core/acts.ts';
import { buildPlanAndFacts, eventAt, OPERATION_ID } from '../../core/fixture.ts';
import { listActingEvents } from '../steps/fixture.ts';

export const from = buildPlanAndFacts();
const CHANGE: StepChange<string> = { action: 'x', act: FAILOVER, noReturn: true };
export const performed: string[] = [];
export function clearPerformed(): void {
  performed.length = 0;
}

/** A step whose change is still to be made; making it fails with `ends`, or succeeds. */
export function step(
  decision: Decision<string>,
  ends: Error | undefined,
  atLimit: 'pause' | 'go-on' = 'pause',
): Step<null, string> {
  return {
    definition,
    getTimeLimit_s: () => 600,
    atLimit,
    observe: async () => null,
    // What was accepted is under way when it looks again.
    decide: () => (performed.length > 0 && ends === undefined ? { do: 'wait', why: 'it moves' } : decision),
    perform: async (action) => {
      performed.push(action);
      if (ends !== undefined) throw ends;
    },
  };
}
export const changes: Decision<string> = { do: 'change', changes: [CHANGE] };
export const failing = (name: string, httpStatusCode: number, attempts: number): Error =>
  Object.assign(new Error('no'), { name, $metadata: { httpStatusCode, attempts } });
export const began = eventAt(
  { type: 'step-started', by: 'step:scale-out', data: { step: 'scale-out', region: 'us-west-2' } },
  100,
);
export const tried = [began, ...listActingEvents('scale-out', changes, 101)];
export const run = (of: Step<null, string>, world: StepDependencies) =>
  runStep(of, { operation: OPERATION_ID, step: 'scale-out' }, world);
