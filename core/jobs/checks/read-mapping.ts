import * as v from 'valibot';
import type { Side } from '../../base/side.ts';
import { type CheckContext, ignoreAbsent, toIsolatedReader } from '../../checks/check.ts';
import type { MappingConfig } from '../../data/streams.ts';

const MappingSchema = v.object({
  State: v.string(),
  /** A Kafka cluster outside MSK has no ARN. */
  EventSourceArn: v.optional(v.string()),
  SelfManagedEventSource: v.optional(v.unknown()),
  Topics: v.optional(v.array(v.string())),
  LastModified: v.optional(v.date()),
});
export type Mapping = v.InferOutput<typeof MappingSchema>;

/** Returns undefined if the mapping does not exist, which the check `workers` reports. */
export const readMapping = (
  { app, read }: CheckContext,
  worker: MappingConfig,
  side: Side,
): Promise<Mapping | undefined> =>
  ignoreAbsent(
    toIsolatedReader(read)({
      action: 'lambda:GetEventSourceMapping',
      region: app[side],
      input: { UUID: worker[side].uuid },
      schema: MappingSchema,
    }),
  );
