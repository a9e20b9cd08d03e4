import * as v from 'valibot';
import { awsNameSchema } from './aws-names.ts';

/**
 * A team's driver consists of two Lambda functions, because IAM cannot restrict an invocation by its payload. Read-only
 * roles may invoke only `observe`.
 */
export const DriverFunctionsSchema = v.strictObject({
  observe: awsNameSchema('stepFunction'),
  set: awsNameSchema('stepFunction'),
});

export type DriverFunctions = v.InferOutput<typeof DriverFunctionsSchema>;
