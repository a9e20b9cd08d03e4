import * as v from 'valibot';
import { awsNameSchema } from './aws-names.ts';
import { type DriverFunctions, DriverFunctionsSchema } from './driver-functions.ts';
import { entriesPerSide, HostnameSchema, ShortNameSchema } from './value-schemas.ts';

/**
 * The functions of a team's switch driver, with the application name and regions that Muster sends in its events.
 * `regions` keeps its order during a failback.
 */
export interface SwitchFunctions extends DriverFunctions {
  readonly application: string;
  readonly regions: readonly [home: string, standby: string];
}

/** `bindSwitchFunctions` (core/config/switches.ts) fills in the application and its regions. */
export const SwitchFunctionsSchema = v.pipe(
  DriverFunctionsSchema,
  v.transform((names): SwitchFunctions => ({ ...names, application: '', regions: ['', ''] })),
);

const SwitchSchema = v.variant(
  'kind',
  [
    v.strictObject({
      kind: v.literal('route53-name'),
      name: ShortNameSchema,
      record: HostnameSchema,
      hostedZoneId: awsNameSchema('switchZone'),
      ...entriesPerSide(HostnameSchema),
    }),
    v.strictObject({ kind: v.literal('function'), name: ShortNameSchema, function: SwitchFunctionsSchema }),
  ],
  "write 'route53-name' or 'function'",
);

export const SwitchesSchema = v.pipe(v.array(SwitchSchema), v.maxLength(10, 'name at most 10 switches'));

export type SwitchConfig = v.InferOutput<typeof SwitchSchema>;
export type SwitchOf<Kind extends SwitchConfig['kind']> = Extract<SwitchConfig, { readonly kind: Kind }>;
