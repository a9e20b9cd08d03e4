import { matchTypedName, normalizeTypedName } from '../base/name-matching.ts';
import { suggestCommands } from './command-synonyms.ts';
import { COMMANDS, type CommandSpec, findCommand, parseCommand } from './commands.ts';

/** How Muster answers a mention or a direct message. */
interface MessageReading {
  /** The command to run, as it would be typed after `/dr`. It is always `status` or `help`. */
  readonly commandText: string;
  /** A note shown before the answer if the person asked for anything other than the status or the help. */
  readonly notice?: string;
}

const COMMAND_NAMES = COMMANDS.map(({ name }) => name);
const MAX_WORDS = 50;

const formatNotice = (command: string): string =>
  `*Nothing was done.* A message gets only the status or the help. Type ${command} in the channel, outside a thread.`;

/**
 * Chooses the command that answers a free-text message. Command and application names count anywhere in the text, so
 * "is shop up?" gets the status of shop. Pure.
 */
export function readMessage(text: string, applications: readonly string[], groups: object = {}): MessageReading {
  const words = text
    .replaceAll(/<[^>]*>/g, ' ')
    .split(/\s+/)
    .filter((word) => !word.startsWith('/') && normalizeTypedName(word) !== '')
    .slice(0, MAX_WORDS);
  const names = [...applications, ...Object.keys(groups)];
  const [name] = words.flatMap((word) => matchTypedName(word, names) ?? []);
  const otherWords = words.filter((word) => matchTypedName(word, names) === undefined);
  const [spec]: readonly CommandSpec[] = [
    ...otherWords.flatMap((word) => findCommand(word) ?? []),
    ...suggestCommands(COMMAND_NAMES, otherWords.slice(0, 2)).suggestions.flatMap((word) => findCommand(word) ?? []),
  ];
  const suffix = name === undefined ? '' : ` ${name}`;
  if (spec === undefined) {
    if (name !== undefined || words.length === 0) return { commandText: `status${suffix}` };
    return { commandText: 'help', notice: formatNotice('any other command') };
  }
  if (spec.answersMessages !== true)
    return { commandText: `help ${spec.name}`, notice: formatNotice(`\`/dr ${spec.name}${suffix}\``) };
  const asTyped = words.join(' ');
  const parsed = parseCommand(asTyped, applications, groups);
  // Pass a command with one unknown word on unchanged, so that the reply reports the typo as a slash command would.
  const isCommandLine = findCommand(words[0] ?? '') === spec && (parsed.ok || words.length === 2);
  return { commandText: isCommandLine ? asTyped : `${spec.name}${spec.takesGroup ? suffix : ''}` };
}
