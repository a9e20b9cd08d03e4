import * as v from 'valibot';
import { awsNameSchema } from './aws-names.ts';
import { perSide, ShortName } from './values.ts';

/** A resource that works by itself and must be enabled in one region only. */
export const WorkerSchema = v.variant(
  'kind',
  [
    v.strictObject({
      kind: v.literal('eventbridge-rule'),
      name: ShortName,
      ...perSide(
        v.strictObject({ name: awsNameSchema('rule'), bus: v.optional(awsNameSchema('eventBus'), 'default') }),
      ),
    }),
    v.strictObject({
      kind: v.literal('schedule'),
      name: ShortName,
      ...perSide(
        v.strictObject({
          name: awsNameSchema('schedule'),
          group: v.optional(awsNameSchema('scheduleGroup'), 'default'),
          /**
           * The role that the schedule assumes. A change of its state passes the role again, and Muster's permissions
           * name it.
           */
          roleName: awsNameSchema('role'),
        }),
      ),
    }),
    v.strictObject({
      kind: v.literal('event-source-mapping'),
      name: ShortName,
      ...perSide(v.strictObject({ uuid: awsNameSchema('eventSourceMapping') })),
    }),
  ],
  "write 'eventbridge-rule', 'schedule' or 'event-source-mapping'",
);
