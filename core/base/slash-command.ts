/**
 * The default for `slack.command`. All texts in the source use it, and `withSlashCommand` substitutes the configured
 * one.
 */
export const DEFAULT_SLASH_COMMAND = '/dr';
/** Matches `/dr`, except within a file path or a URL. */
const SLASH_COMMAND_PATTERN = /(?<![\w/.-])\/dr(?![\w/-])/g;

/** Replaces `/dr` with the configured command, in a string or in all strings of an object. Applied to outgoing text. */
export function withSlashCommand<T>(content: T, command: string | undefined): T {
  if (command === undefined || command === DEFAULT_SLASH_COMMAND) return content;
  return mapStrings(content, (text) => text.replace(SLASH_COMMAND_PATTERN, command));
}

/** Matches a line up to its first `/dr` command in backticks that is not followed by "in the channel". */
const FIRST_COMMAND_PATTERN = /^(.*?`\/dr(?![\w/-])[^`\n]*`)(?! in the channel)/gm;

/** Adds where to type a command, because Slack accepts no slash command in a thread. */
export const addChannelHint = <T>(content: T): T =>
  mapStrings(content, (text) => text.replace(FIRST_COMMAND_PATTERN, '$1 in the channel'));

export function mapStrings<T>(content: T, transform: (text: string) => string): T {
  const visit = (value: unknown): unknown => {
    if (typeof value === 'string') return transform(value);
    if (Array.isArray(value)) return value.map(visit);
    if (typeof value !== 'object' || value === null) return value;
    return Object.fromEntries(Object.entries(value).map(([key, child]) => [key, visit(child)]));
  };
  return visit(content) as T;
}
