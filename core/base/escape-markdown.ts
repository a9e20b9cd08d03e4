/**
 * Escapes untrusted text, so that it creates no markup, heading or table column. An underscore or a colon within a word
 * needs no escape. Control characters become spaces, because a terminal would interpret them.
 */
export const escapeMarkdown = (text: string): string =>
  text
    .replace(/[\s\p{Cc}\p{Bidi_Control}]+/gu, ' ')
    .trim()
    .replace(/[\\`*~[\]<>|&]|(?<![\w:]):(?=[\w+-]+:)/g, '\\$&')
    .replace(/(?<![A-Za-z0-9])_|_(?![A-Za-z0-9])/g, '\\_')
    .replace(/^([#+=~-])/, '\\$1')
    .replace(/^(\d+)([.)])(?= |$)/, '$1\\$2');
