/** Breaks a text at its spaces, so that each line fits 80 columns after an indent of two. */
export const wrapAndIndent = (text: string): string =>
  (text.match(/\S.{0,77}(?= |$)|\S+/g) ?? []).map((line) => `  ${line}`).join('\n');
