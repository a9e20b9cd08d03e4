import * as v from 'valibot';
import { awsNameSchema } from './aws-names.ts';
import { booleanSchema, integerSchema, textSchema } from './value-schemas.ts';

/** The points of a move at which a team may add a step, in their order. */
export const OWN_STEP_POINTS = ['capacity', 'ready', 'served'] as const;
export type OwnStepPoint = (typeof OWN_STEP_POINTS)[number];

const MOVE_KINDS = ['promote', 'failback'] as const;

/** A single line of text. The length limit keeps a message that asks for a decision readable on a phone. */
const singleLineSchema = (description: string, maxLength: number) =>
  v.pipe(
    textSchema(description),
    v.check((value) => !/\p{Cc}/u.test(value), `write ${description} on one line`),
    v.maxLength(maxLength, `write at most ${maxLength} characters`),
  );

const OwnStepSchema = v.strictObject({
  title: singleLineSchema("the step's title", 40),
  function: v.optional(awsNameSchema('stepFunction')),
  ask: v.optional(singleLineSchema('the question', 200)),
  on: v.optional(
    v.pipe(
      v.array(v.picklist(MOVE_KINDS, "write 'promote' or 'failback'"), 'write a list, such as [promote]'),
      v.minLength(1, "name 'promote', 'failback' or both"),
    ),
    [...MOVE_KINDS],
  ),
  within_minutes: v.optional(integerSchema(1, 60), 10),
  undo: v.optional(booleanSchema),
});

export const OwnStepsSchema = v.strictObject({
  capacity: v.optional(OwnStepSchema),
  ready: v.optional(OwnStepSchema),
  served: v.optional(OwnStepSchema),
});

export type OwnStepConfig = v.InferOutput<typeof OwnStepSchema>;
