/** A word, a number, a string with its quotation marks, a heredoc, a line break, or one other character. */
export interface HclToken {
  readonly text: string;
  readonly offset: number;
}

const COMMENT_PATTERN = /^(?:#|\/\/|\/\*)/;

/** Splits Terraform's language into tokens, and leaves out comments (Terraform language, "Syntax"). */
export function tokenizeHcl(text: string): readonly HclToken[] {
  const pattern = /(?:#|\/\/).*|\/\*[\s\S]*?\*\/|<<-?([\w-]+)\r?$[\s\S]*?^[ \t]*\1[ \t]*$|[\w.-]+|\n|\S/gm;
  const tokens: HclToken[] = [];
  for (let match = pattern.exec(text); match !== null; match = pattern.exec(text)) {
    if (match[0] === '"') pattern.lastIndex = findStringEnd(text, match.index);
    if (!COMMENT_PATTERN.test(match[0]))
      tokens.push({ text: text.slice(match.index, pattern.lastIndex), offset: match.index });
  }
  return tokens;
}

/** Returns the offset after the string that opens at `startOffset`. Interpolations in it may contain nested strings. */
function findStringEnd(text: string, startOffset: number): number {
  const pattern = /\\.|\$\$\{|%%\{|[$%]?\{|["}\n]/g;
  pattern.lastIndex = startOffset + 1;
  let templateDepth = 0;
  for (let match = pattern.exec(text); match !== null; match = pattern.exec(text)) {
    const [delimiter] = match;
    if (delimiter === '${' || delimiter === '%{') templateDepth += 1;
    else if (templateDepth === 0) {
      if (delimiter === '"') return pattern.lastIndex;
      if (delimiter === '\n') return match.index;
    } else if (delimiter === '"') pattern.lastIndex = findStringEnd(text, match.index);
    else if (delimiter === '{') templateDepth += 1;
    else if (delimiter === '}') templateDepth -= 1;
  }
  return text.length;
}
