import type { BaseIssue } from 'valibot';

export function suggestValueFix(issue: BaseIssue<unknown>): string {
  const { type, expected, input, message } = issue;
  if (type === 'strict_object' && expected?.startsWith('"')) return 'add this key';
  if (type === 'strict_object' || type === 'record') return 'write a mapping of keys';
  if (type === 'array' && !message.startsWith('write '))
    return isStringOrNumber(input) ? `write a list: [${input}]` : 'write a list';
  const hint = suggestNotationFix(type, input);
  return hint === undefined || message.includes(hint) ? message : `${message}, ${hint}`;
}

const isStringOrNumber = (value: unknown): boolean => typeof value === 'string' || typeof value === 'number';
const SMART_QUOTE_PATTERN = /[\u2018-\u201f\u00ab\u00bb]/;
/** Matches text in typographic quotation marks, which YAML treats as part of the value. */
export const SMART_QUOTED_PATTERN = new RegExp(`^${SMART_QUOTE_PATTERN.source}.*${SMART_QUOTE_PATTERN.source}$`);

/** Returns a hint if only the notation of a value is wrong, such as a number in quotation marks. */
function suggestNotationFix(type: string, input: unknown): string | undefined {
  if (Array.isArray(input)) return input.length === 1 && isStringOrNumber(input[0]) ? 'without brackets' : undefined;
  if (type === 'string')
    return isStringOrNumber(input) || typeof input === 'boolean' ? 'in quotation marks' : undefined;
  if (typeof input !== 'string') return undefined;
  if (SMART_QUOTE_PATTERN.test(input)) return "with straight quotation marks (') or none";
  const isQuotedNumber = ['number', 'literal'].includes(type) && /^\s*\d+(\.\d+)?\s*$/.test(input);
  const isQuotedBoolean = type === 'boolean' && /^(true|false)$/.test(input);
  return isQuotedNumber || isQuotedBoolean ? 'without quotation marks' : undefined;
}
