/** The slash command, unless `slack.command` of muster.yaml names another one. Texts are written with it. */
export const DEFAULT_SLASH_COMMAND = '/dr';
/** Not a part of a path or of an address. */
const SLASH_COMMAND_PATTERN = /(?<![\w/.-])\/dr(?![\w/-])/g;

/** Returns a text, or data with all its texts, that names the slash command of muster.yaml. Applied where texts leave Muster. */
export function withSlashCommand<T>(content: T, command: string | undefined): T {
  if (command === undefined || command === DEFAULT_SLASH_COMMAND) return content;
  return mapStrings(content, (text) => text.replace(SLASH_COMMAND_PATTERN, command));
}

/** The first command of a line, in code, where nothing says yet where it is typed. */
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
