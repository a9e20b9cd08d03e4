import * as v from 'valibot';
import { awsNameSchema } from './aws-names.ts';
import { booleanSchema, integerSchema, ShortName, TargetGroupArnSchema } from './values.ts';

const CapacitySchema = v.pipe(
  v.strictObject({ min: integerSchema(0, 10_000), desired: integerSchema(0, 10_000), max: integerSchema(0, 10_000) }),
  v.check((c) => c.min <= c.desired && c.desired <= c.max, "make it 'min <= desired <= max'"),
);

const EcsTarget = v.strictObject({
  cluster: awsNameSchema('ecsCluster'),
  service: awsNameSchema('ecsService'),
  targetGroupArn: v.optional(TargetGroupArnSchema),
});
const AutoScalingGroupTarget = v.strictObject({
  group: awsNameSchema('autoScalingGroup'),
  targetGroupArn: v.optional(TargetGroupArnSchema),
});

const capacityEntries = {
  /** The capacity of the region that serves users. */
  active: CapacitySchema,
  /** The capacity of the region that stands by. */
  idle: CapacitySchema,
};
export const ServiceSchema = v.variant(
  'kind',
  [
    v.strictObject({
      kind: v.literal('ecs'),
      name: ShortName,
      home: EcsTarget,
      standby: EcsTarget,
      ...capacityEntries,
      /**
       * The service works by itself and must run in one region only. It is never pre-warmed, and home's is stopped
       * first.
       */
      worker: v.optional(booleanSchema, false),
    }),
    v.strictObject({
      kind: v.literal('ec2'),
      name: ShortName,
      home: AutoScalingGroupTarget,
      standby: AutoScalingGroupTarget,
      ...capacityEntries,
    }),
  ],
  "write 'ecs' or 'ec2'",
);
