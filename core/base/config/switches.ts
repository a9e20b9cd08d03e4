import * as v from 'valibot';
import { type DriverFunctions, DriverFunctionsSchema } from './driver-functions.ts';

/** A team's switch driver, and what its events say of the application. A failback does not exchange these regions. */
export interface SwitchFunctions extends DriverFunctions {
  readonly application: string;
  readonly regions: readonly [home: string, standby: string];
}

/** `bindSwitchFunctions` (core/config/switches.ts) fills in the application and its regions. */
export const SwitchFunctionsSchema = v.pipe(
  DriverFunctionsSchema,
  v.transform((names): SwitchFunctions => ({ ...names, application: '', regions: ['', ''] })),
);
