import * as v from 'valibot';
import { awsNameSchema } from './aws-names.ts';
import {
  HostnameSchema,
  integerSchema,
  patternSchema,
  ShortNameSchema,
  textSchema,
  WebUrlSchema,
} from './value-schemas.ts';

const SmokeTestSchema = v.variant(
  'kind',
  [
    v.strictObject({
      kind: v.literal('http'),
      name: ShortNameSchema,
      url: WebUrlSchema,
      status: v.optional(integerSchema(100, 599), 200),
      contains: v.optional(textSchema('words that the answer must contain')),
      within_ms: v.optional(integerSchema(1, 30_000), 5_000),
    }),
    v.strictObject({
      kind: v.literal('lambda'),
      name: ShortNameSchema,
      /**
       * A function in the standby region. Muster calls it with `{ "drill": "<operation>" }`. The test fails if the
       * function throws.
       */
      function: awsNameSchema('lambdaFunction'),
      contains: v.optional(textSchema('words that the answer must contain')),
      within_ms: v.optional(integerSchema(1, 60_000), 5_000),
    }),
  ],
  "write 'http' or 'lambda'",
);

const IsolateSchema = v.strictObject({
  subnets: v.pipe(
    v.array(patternSchema(/^subnet-[0-9a-f]{8,17}$/, "a subnet's id, such as 'subnet-0a1b2c3d'")),
    v.minLength(1, 'name at least one subnet of the tasks in the standby region'),
    v.maxLength(6, 'name at most 6 subnets, which is the default quota of FIS'),
    v.check((ids) => new Set(ids).size === ids.length, 'name each subnet once'),
  ),
  for_minutes: v.optional(integerSchema(1, 30), 5),
});

/** What a drill checks in addition to the database (core/flows/drill.ts). */
export const DrillSchema = v.strictObject({
  /** A name in the application's hosted zone that only Muster uses. It points to the standby during a drill. */
  record: v.optional(HostnameSchema),
  /**
   * The name in requests to the standby's load balancer (SNI and Host header), if it differs from the users' name. A
   * listener with a maintenance page needs a rule that sends this name to the application.
   */
  host: v.optional(HostnameSchema),
  smokeTests: v.optional(v.pipe(v.array(SmokeTestSchema), v.maxLength(20, 'name at most 20 smoke tests')), []),
  /** DynamoDB global tables, by name. */
  tables: v.optional(v.pipe(v.array(awsNameSchema('table')), v.maxLength(50, 'name at most 50 tables')), []),
  /** Buckets that S3 replicates from home to the standby. */
  buckets: v.optional(
    v.pipe(
      v.array(v.strictObject({ home: awsNameSchema('bucket'), standby: awsNameSchema('bucket') })),
      v.maxLength(20, 'name at most 20 pairs of buckets'),
    ),
    [],
  ),
  /** The share of the active capacity that a drill starts in the standby and then removes. By default it starts none. */
  scaleOut_percent: v.optional(integerSchema(1, 100)),
  /** Cuts the standby off from home during a live drill (core/steps/isolate/). */
  isolate: v.optional(IsolateSchema),
});

export type DrillConfig = v.InferOutput<typeof DrillSchema>;
export type SmokeTestConfig = DrillConfig['smokeTests'][number];
