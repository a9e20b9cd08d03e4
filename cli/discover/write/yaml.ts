import { stringify } from 'yaml';
import type { SearchResult } from '../search-result.ts';

/** A list in a comment of the drafted `muster.yaml` shows at most this many names. */
const MAX_LISTED_NAMES = 20;

export const formatNameList = (names: readonly string[]): string =>
  collapseWhitespace(
    names.length <= MAX_LISTED_NAMES
      ? names.join(', ')
      : `${names.slice(0, MAX_LISTED_NAMES).join(', ')} and ${names.length - MAX_LISTED_NAMES} more`,
  );
export const formatCandidates = (names: readonly string[]): string =>
  names.length === 0 ? '' : `; there are: ${formatNameList(names)}`;
export const collapseWhitespace = (text: string): string => text.replaceAll(/\s+/g, ' ').trim();

export const renderFillIn = (key: string, hint: string, indent: number): string =>
  `${' '.repeat(indent)}${key}: # FILL IN: ${collapseWhitespace(hint)}`;
export const renderValueOrFillIn = (key: string, text: string | undefined, hint: string, indent: number): string =>
  text === undefined ? renderFillIn(key, hint, indent) : `${' '.repeat(indent)}${key}: ${toYamlScalar(text)}`;

/** Renders the YAML line for a search result: its value if `known`, and otherwise a FILL IN hint. */
export function renderSearchResult<T>(
  key: string,
  result: SearchResult<T>,
  { hint, indent, formatValue }: { hint: string; indent: number; formatValue: (value: T) => string },
): string {
  if (result.kind === 'known')
    return `${' '.repeat(indent)}${key}: ${formatValue(result.value)}${result.guess === undefined ? '' : ` # CHECK: ${result.guess}`}`;
  return renderFillIn(
    key,
    result.kind === 'absent' ? `${hint}; there is none yet` : `${hint}${formatCandidates(result.candidates)}`,
    indent,
  );
}

/** Formats text as a YAML scalar that is also valid inside `{ ... }`. Adds quotes only if necessary. */
export const toYamlScalar = (text: string): string => {
  if (/[\r\n]/.test(text)) return JSON.stringify(text);
  const yamlText = stringify(text, { lineWidth: 0 }).trim();
  return /[{}[\],]/.test(text) && !/^["']/.test(yamlText) ? JSON.stringify(text) : yamlText;
};
