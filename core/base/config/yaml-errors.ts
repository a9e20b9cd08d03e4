import type { YAMLError } from 'yaml';

/** Unicode spaces, such as the no-break space, that YAML does not treat as white space. */
export const UNICODE_SPACE_PATTERN = /[\u00a0\u1680\u2000-\u200b\u202f\u205f\u3000\ufeff]/;
export const RETYPE_SPACES_FIX =
  'type its spaces again: one of them is a no-break space, as web pages and chats have them';

interface SyntaxHint {
  readonly linePattern: RegExp;
  readonly code?: YAMLError['code'];
  readonly fix: string;
}

/** Lines that never belong in a configuration. They are searched for first, because the parser may blame a later line. */
const STRAY_LINE_HINTS: readonly SyntaxHint[] = [
  { linePattern: /^(<{7}|>{7}) /, fix: 'resolve the merge conflict, and remove its marks' },
  { linePattern: /^(```|~~~)/, fix: 'remove this line: it belongs to the page that the text was copied from' },
];

/** Common mistakes that are not valid YAML. The first row that matches the line says what to do. */
const SYNTAX_HINTS: readonly SyntaxHint[] = [
  { linePattern: /^[ -]*\t/, fix: 'indent this line with spaces, not with tabs' },
  { linePattern: UNICODE_SPACE_PATTERN, fix: RETYPE_SPACES_FIX },
  { linePattern: /^---/, code: 'MULTIPLE_DOCS', fix: 'remove this line: a second document begins here' },
  { linePattern: /^\s*(- )?[\w-]+:[^\s]/, fix: 'write a space after the colon' },
  { linePattern: /: .*:(\s|$)/, fix: 'put the text into quotation marks: it has a colon' },
  { linePattern: /./, code: 'TAG_RESOLVE_FAILED', fix: "put the text into quotation marks: it begins with '!'" },
  {
    linePattern: /./,
    code: 'BAD_SCALAR_START',
    fix: 'put the text into quotation marks: YAML uses its first character',
  },
  { linePattern: /./, code: 'BLOCK_AS_IMPLICIT_KEY', fix: 'indent the next line like this one' },
];

/** Returns the line to correct, and how. The parser's own message is for programmers. */
export function explainYamlError(
  { code, message, linePos }: YAMLError,
  text: string,
): { readonly line: number; readonly fix: string } {
  const lines = text.split('\n');
  const strayIndex = lines.findIndex((line) => STRAY_LINE_HINTS.some((hint) => hint.linePattern.test(line)));
  const line = strayIndex < 0 ? (linePos?.[0].line ?? 1) : strayIndex + 1;
  const matchesError = (hint: SyntaxHint): boolean =>
    hint.linePattern.test(lines[line - 1] ?? '') && (hint.code === undefined || hint.code === code);
  const parserMessage = (message.split('\n')[0] ?? '').replace(/ at line \d+, column \d+:?$/, '');
  return { line, fix: [...STRAY_LINE_HINTS, ...SYNTAX_HINTS].find(matchesError)?.fix ?? parserMessage };
}
