import * as v from 'valibot';
import { getDeployedFunctionName } from '../base/names.ts';
import { type ReadAws, ReadError } from '../checks/check.ts';
import { RESTORE_FIX } from '../checks/own-rights.ts';

/** What to try: a write to a flag's bucket, or a change of an entrance's names. */
export interface SwitchTrial {
  readonly bucket?: string;
  readonly zone?: { readonly application: string; readonly record: string };
}

const TrialResultSchema = v.object({
  /** What was refused, and why. */
  refusal: v.optional(v.object({ action: v.string(), text: v.string() })),
  /** Why the trial shows nothing about the right. */
  noResult: v.optional(v.string()),
});
export type TrialResult = v.InferOutput<typeof TrialResultSchema>;

export const SWITCH_FUNCTION = getDeployedFunctionName('step-switch-traffic');

const TrialResponse = v.object({
  FunctionError: v.optional(v.string()),
  Payload: v.pipe(
    v.custom<Uint8Array>((payload) => ArrayBuffer.isView(payload)),
    v.transform((payload) => new TextDecoder().decode(payload)),
    v.parseJson(),
    TrialResultSchema,
  ),
});

/** Lets the function that moves users try its rights with its own role, which readiness must not have. */
export async function askSwitchTrial(
  read: ReadAws,
  region: string,
  trial: SwitchTrial,
): Promise<TrialResult['refusal']> {
  const { FunctionError, Payload } = await read({
    action: 'lambda:InvokeFunction',
    region,
    input: { FunctionName: SWITCH_FUNCTION, Payload: JSON.stringify({ step: 'switch-traffic', trial }) },
    schema: TrialResponse,
    ifMissing: { what: `the function ${SWITCH_FUNCTION} does not exist in ${region}`, fix: RESTORE_FIX },
  });
  const noResult = FunctionError === undefined ? Payload.noResult : `${SWITCH_FUNCTION} got no answer`;
  if (noResult !== undefined) throw new ReadError('silent', SWITCH_FUNCTION, noResult, '');
  return Payload.refusal;
}
