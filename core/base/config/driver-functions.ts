import * as v from 'valibot';
import { awsNameSchema } from './aws-names.ts';

/** A team's driver has two names, because IAM cannot see an event: roles that only read may invoke only `observe`. */
export const DriverFunctionsSchema = v.strictObject({
  observe: awsNameSchema('stepFunction'),
  set: awsNameSchema('stepFunction'),
});

export type DriverFunctions = v.InferOutput<typeof DriverFunctionsSchema>;
