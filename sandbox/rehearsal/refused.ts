import { getRefusalTemplate, type RefusalCode } from '../../core/base/refusals.ts';

const LITERAL = /[\\^$.*+?()[\]{}|/]/g;
const literal = (text: string): string => text.replaceAll(LITERAL, '\\$&').replaceAll('`', '`?');

/**
 * Returns a pattern that matches this refusal's text in Slack or a terminal, built from its template. `words` gives the
 * expected values of placeholders. Other placeholders match anything.
 */
export function refusalOf(code: RefusalCode, words: Readonly<Record<string, string>> = {}): RegExp {
  const parts = getRefusalTemplate(code).split(/\{(\w+)\}/);
  const filled = parts.map((part, index) => (index % 2 === 0 ? literal(part) : literal(words[part] ?? '') || '.*'));
  return new RegExp(filled.join(''), 's');
}
