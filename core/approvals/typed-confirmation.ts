import { describeNameMismatch, normalizeTypedName } from '../base/name-matching.ts';
import { type Refusal, refuse } from '../base/refusals.ts';
import type { TypedConfirmation } from '../plan/approval.ts';

/**
 * Returns a refusal if the typed confirmation does not match the name of the move's or deletion's target. Typing the
 * name prevents a mix-up. The capitals and dashes that a phone keyboard substitutes are accepted.
 */
export function checkTypedConfirmation(input: string, { label, expectedText }: TypedConfirmation): Refusal | undefined {
  if (normalizeTypedName(input) === expectedText) return undefined;
  const shownInput = input.trim().slice(0, 60).replaceAll('`', "'");
  return refuse('typed-mismatch', {
    word: shownInput,
    what: label,
    name: expectedText,
    difference: describeNameMismatch(input, expectedText),
  });
}
