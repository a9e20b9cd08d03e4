import { CST, Lexer, Parser } from 'yaml';
import { FILE_LIMITS, TOO_DEEP_TEXT } from '../file-limits.ts';

export const TOO_DEEP_FIX = `the file ${TOO_DEEP_TEXT}: check its brackets and its indentation`;
const TOO_MANY_VALUES_FIX = `the file has more than ${FILE_LIMITS.valueCount.toLocaleString('en-US')} keys and values, the most that Muster reads: check that it is the right one`;

const VALUE_TOKENS = new Set([
  'scalar',
  'single-quoted-scalar',
  'double-quoted-scalar',
  'alias',
  'flow-seq-start',
  'flow-map-start',
]);

/**
 * Returns the limit that the text exceeds, if any. Call this before building a document, which recurses and needs 1 KB
 * of memory per value.
 */
export function findExceededYamlLimit(
  text: string,
): { readonly line: number | undefined; readonly fix: string } | undefined {
  const parser = new Parser();
  let valueCount = 0;
  for (const lexeme of new Lexer().lex(text)) {
    if (VALUE_TOKENS.has(CST.tokenType(lexeme) ?? '')) valueCount += 1;
    if (valueCount > FILE_LIMITS.valueCount) return { line: undefined, fix: TOO_MANY_VALUES_FIX };
    Array.from(parser.next(lexeme));
    // The parser's stack also holds the document and a scalar, so count only its collections as levels.
    if (parser.stack.length <= FILE_LIMITS.nestingDepth + 1) continue;
    if (parser.stack.filter((token) => 'items' in token).length > FILE_LIMITS.nestingDepth)
      return { line: text.slice(0, parser.offset).split('\n').length, fix: TOO_DEEP_FIX };
  }
  return undefined;
}

/** Checks the depth of the parsed value, because aliases can nest it deeper than the source text. */
export function isNestedTooDeep(value: object): boolean {
  let valuesAtDepth = new Set([value]);
  for (let depth = 0; depth < FILE_LIMITS.nestingDepth && valuesAtDepth.size > 0; depth += 1) {
    const children: readonly unknown[] = [...valuesAtDepth].flatMap((child) => Object.values(child));
    valuesAtDepth = new Set(children.filter((child) => typeof child === 'object' && child !== null));
  }
  return valuesAtDepth.size > 0;
}
