import * as v from 'valibot';
import type { StepId } from '../base/step-rules.ts';
import type { Operation } from '../operation/operation.ts';
import type { StepDefinition } from './step-definition.ts';

/**
 * Returns the data that a finished step recorded. Undefined if the step is not done, recorded nothing, or recorded data
 * of a different schema.
 */
export function getStepData<Data>(
  operation: Pick<Operation, 'steps'>,
  { id, dataSchema }: StepDefinition<StepId, Data>,
): Data | undefined {
  const recordedData = operation.steps.get(id)?.data;
  if (dataSchema === undefined || recordedData === undefined) return undefined;
  const parsed = v.safeParse(dataSchema, recordedData);
  return parsed.success ? parsed.output : undefined;
}
