import { type Refusal, refuse } from './refusals.ts';

/**
 * The maximum length of a reason that a person types. A plan contains the reasons of all locks, and must fit into a
 * DynamoDB item of 400 KB.
 */
export const MAX_REASON_LENGTH = 1_000;

export const checkReasonLength = (text: string): Refusal | undefined =>
  text.length <= MAX_REASON_LENGTH
    ? undefined
    : refuse('reason-too-long', { length: String(text.length), most: String(MAX_REASON_LENGTH) });

/**
 * Returns the first field of a dialog with too much text. Slack's own field has this limit, but a terminal does not.
 */
export function findOverlongField(
  values: Readonly<Record<string, string>>,
): { readonly blockId: string; readonly refusal: Refusal } | undefined {
  for (const [blockId, text] of Object.entries(values)) {
    const refusal = checkReasonLength(text);
    if (refusal !== undefined) return { blockId, refusal };
  }
  return undefined;
}
