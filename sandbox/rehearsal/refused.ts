import { getRefusalTemplate, type RefusalCode } from '../../core/base/refusals.ts';

const LITERAL = /[\\^$.*+?()[\]{}|/]/g;
const literal = (text: string): string => text.replaceAll(LITERAL, '\\$&').replaceAll('`', '`?');

/**
 * Matches the refusal of this code in what people read, in Slack or in a terminal, however it is worded. `words`: what must
 * be filled in; all else may be anything.
 */
export function refusalOf(code: RefusalCode, words: Readonly<Record<string, string>> = {}): RegExp {
  const parts = getRefusalTemplate(code).split(/\{(\w+)\}/);
  const filled = parts.map((part, index) => (index % 2 === 0 ? literal(part) : literal(words[part] ?? '') || '.*'));
  return new RegExp(filled.join(''), 's');
}
