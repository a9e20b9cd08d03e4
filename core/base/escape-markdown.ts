/**
 * Escapes text of others, so that it creates no markup, heading or column. An underscore or a colon within a word
 * needs no escape. Control characters would steer the terminal that prints it.
 */
export const escapeMarkdown = (text: string): string =>
  text
    .replace(/[\s\p{Cc}\p{Bidi_Control}]+/gu, ' ')
    .trim()
    .replace(/[\\`*~[\]<>|&]|(?<![\w:]):(?=[\w+-]+:)/g, '\\$&')
    .replace(/(?<![A-Za-z0-9])_|_(?![A-Za-z0-9])/g, '\\_')
    .replace(/^([#+=~-])/, '\\$1')
    .replace(/^(\d+)([.)])(?= |$)/, '$1\\$2');
