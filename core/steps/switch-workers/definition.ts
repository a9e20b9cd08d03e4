import * as v from 'valibot';
import type { WorkerConfig } from '../../base/config/schema.ts';
import { assertNever } from '../../base/refusals.ts';
import { STEP_RULES } from '../../base/step-rules.ts';
import { findServiceStartStep, listCapacityCalls } from '../../plan/capacity/capacity-calls.ts';
import {
  describeReversibleStep,
  describeUnneededStep,
  STEP_DEFAULTS,
  type StepDefinition,
} from '../../runner/step-definition.ts';

interface UnswitchedWorker {
  readonly worker: string;
  readonly why: string;
}

const UnswitchedWorkers = v.array(v.object({ worker: v.string(), why: v.string() }));

/** `stranded` workers may still run in the old region. `idle` workers run in neither region. */
export interface WorkersData {
  readonly stranded: readonly UnswitchedWorker[];
  readonly idle: readonly UnswitchedWorker[];
}

export const switchWorkers: StepDefinition<'switch-workers', WorkersData> = {
  ...STEP_DEFAULTS,
  ...STEP_RULES['switch-workers'],
  id: 'switch-workers',
  comment: 'Starts in the region that takes over the workers that must run once only.',
  side: 'to',
  permissions: ['stop-workers:from', 'start-workers:to'],
  dataSchema: v.object({ stranded: v.optional(UnswitchedWorkers, []), idle: v.optional(UnswitchedWorkers, []) }),
  describe: (plan, app) => {
    const calls = new Set(app.workers.flatMap(({ kind }) => listWorkerCalls(kind)));
    const services = app.services.filter((service) => findServiceStartStep(service, plan) === 'switch-workers');
    const notes = [
      ...(calls.size === 0 ? [] : [`on in ${plan.to}, off in ${plan.from} (best effort)`]),
      ...(services.length === 0 ? [] : [`starts ${services.map(({ name }) => name).join(', ')}`]),
    ];
    return notes.length === 0
      ? describeUnneededStep('the application has no workers')
      : describeReversibleStep(plan.to, [...calls, ...listCapacityCalls(services)], notes.join('; '));
  },
};

function listWorkerCalls(kind: WorkerConfig['kind']): readonly string[] {
  switch (kind) {
    case 'eventbridge-rule':
      return ['events:EnableRule', 'events:DisableRule'];
    case 'schedule':
      return ['scheduler:UpdateSchedule'];
    case 'event-source-mapping':
      return ['lambda:UpdateEventSourceMapping'];
    default:
      return assertNever(kind);
  }
}
