import * as v from 'valibot';
import { awsNameSchema } from './aws-names.ts';
import { booleanSchema, integerSchema, ShortNameSchema, TargetGroupArnSchema } from './value-schemas.ts';

const CapacitySchema = v.pipe(
  v.strictObject({ min: integerSchema(0, 10_000), desired: integerSchema(0, 10_000), max: integerSchema(0, 10_000) }),
  v.check((c) => c.min <= c.desired && c.desired <= c.max, "make it 'min <= desired <= max'"),
);

const EcsTargetSchema = v.strictObject({
  cluster: awsNameSchema('ecsCluster'),
  service: awsNameSchema('ecsService'),
  targetGroupArn: v.optional(TargetGroupArnSchema),
});
const AsgTargetSchema = v.strictObject({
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
      name: ShortNameSchema,
      home: EcsTargetSchema,
      standby: EcsTargetSchema,
      ...capacityEntries,
      /**
       * The service works by itself and must run in one region only. It is never pre-warmed, and home's is stopped
       * first.
       */
      worker: v.optional(booleanSchema, false),
    }),
    v.strictObject({
      kind: v.literal('ec2'),
      name: ShortNameSchema,
      home: AsgTargetSchema,
      standby: AsgTargetSchema,
      ...capacityEntries,
    }),
  ],
  ({ input }) =>
    /^(ecs|ec2|undefined)$/i.test(String(input))
      ? "write 'ecs' or 'ec2'"
      : "write 'ecs' or 'ec2'. For Lambda, EKS or anything else that Muster does not scale, remove this entry, and the key `services` if it has no other",
);
