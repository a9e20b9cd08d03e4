import { OPERATION_KINDS, type OperationKind } from '../base/kinds.ts';
import type { StepId } from '../base/step-rules.ts';
import type { StepDefinition } from '../runner/step-definition.ts';
import type { OperationDefinition } from './definition.ts';
import { drillOperation } from './drill.ts';
import { failbackOperation } from './failback.ts';
import { flattenSteps } from './flow.ts';
import { promoteOperation } from './promote.ts';
import { putBackOperation } from './put-back.ts';
import { reprotectOperation } from './reprotect.ts';
import { selfTestOperation } from './self-test.ts';
import { takeOutOperation } from './take-out.ts';
import { unfenceOperation } from './unfence.ts';
import type { Wording } from './wording.ts';

export const OPERATION_DEFINITIONS = {
  promote: promoteOperation,
  failback: failbackOperation,
  'self-test': selfTestOperation,
  unfence: unfenceOperation,
  drill: drillOperation,
  'take-out': takeOutOperation,
  'put-back': putBackOperation,
  reprotect: reprotectOperation,
} as const satisfies Record<OperationKind, OperationDefinition>;

const stepsByKind = new Map<OperationKind, readonly StepDefinition<StepId>[]>();

/** Returns the steps of an operation kind in flow order, followed by its `close` step. */
export function listSteps(kind: OperationKind): readonly StepDefinition<StepId>[] {
  const { flow, close }: OperationDefinition<StepId> = OPERATION_DEFINITIONS[kind];
  const steps = stepsByKind.get(kind) ?? [...flattenSteps(flow), close];
  stepsByKind.set(kind, steps);
  return steps;
}

const stepDefinitionsById = new Map<string, StepDefinition<StepId>>(
  OPERATION_KINDS.flatMap((kind) => listSteps(kind)).map((step) => [step.id, step]),
);

/** Every step, each once. */
export const STEP_DEFINITIONS: readonly StepDefinition<StepId>[] = [...stepDefinitionsById.values()];

export function getStepDefinition(id: StepId): StepDefinition<StepId> {
  const definition = stepDefinitionsById.get(id);
  if (definition === undefined) throw new Error(`no operation has the step ${id}`);
  return definition;
}

export const getWording = ({ kind }: { readonly kind: OperationKind }): Wording => OPERATION_DEFINITIONS[kind].wording;
