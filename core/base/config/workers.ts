import * as v from 'valibot';
import { awsNameSchema } from './aws-names.ts';
import { entriesPerSide, ShortNameSchema } from './value-schemas.ts';

/** A trigger of background work, which must be enabled in one region only. */
export const WorkerSchema = v.variant(
  'kind',
  [
    v.strictObject({
      kind: v.literal('eventbridge-rule'),
      name: ShortNameSchema,
      ...entriesPerSide(
        v.strictObject({ name: awsNameSchema('rule'), bus: v.optional(awsNameSchema('eventBus'), 'default') }),
      ),
    }),
    v.strictObject({
      kind: v.literal('schedule'),
      name: ShortNameSchema,
      ...entriesPerSide(
        v.strictObject({
          name: awsNameSchema('schedule'),
          group: v.optional(awsNameSchema('scheduleGroup'), 'default'),
          /**
           * The role that the schedule assumes. Enabling or disabling the schedule passes the role again, so Muster
           * needs `iam:PassRole` for it.
           */
          roleName: awsNameSchema('role'),
        }),
      ),
    }),
    v.strictObject({
      kind: v.literal('event-source-mapping'),
      name: ShortNameSchema,
      ...entriesPerSide(v.strictObject({ uuid: awsNameSchema('eventSourceMapping') })),
    }),
  ],
  "write 'eventbridge-rule', 'schedule' or 'event-source-mapping'",
);
