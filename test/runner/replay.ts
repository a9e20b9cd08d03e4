import { shellQuote } from '../../core/base/shell.ts';

/** `RegExp.escape` would also write each space as a code. */
const escapePattern = (text: string): string => text.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&');

/** Returns a pattern that matches only this text. */
export const formatExactPattern = (text: string): string => `^${escapePattern(text)}$`;

/** Returns the line that follows a failure. `.ci/run` repeats its command at the end. */
export const formatReplay = (command: string): string => `Replay: ${command}`;

/** Returns the command that plays one test, or without a title its whole file. */
export function formatTestCommand(file: string, title?: string): string {
  const command = `npx vitest run ${file}`;
  return title === undefined ? command : `${command} -t ${shellQuote(formatExactPattern(title))}`;
}
