import { matchTypedName, normalizeTypedName } from '../../base/name-matching.ts';
import { suggestCommands } from '../../slack/command-synonyms.ts';
import { COMMANDS, type CommandSpec, findCommand, parseCommand } from '../../slack/commands.ts';

/** What answers a mention or a direct message. */
interface MessageReading {
  /** A status or a help, as it is typed behind `/dr`. Never another command. */
  readonly commandText: string;
  /** Comes before the answer, if the person has asked for something else. */
  readonly notice?: string;
}

const COMMAND_NAMES = COMMANDS.map(({ name }) => name);
const MAX_WORDS = 50;

const formatNotice = (command: string): string =>
  `*Nothing was done.* A message gets only the status or the help. Type ${command} in the channel, outside a thread.`;

/** Returns the answer to a person's words. It finds a command and a name anywhere: "is shop up?" gets its status. Pure. */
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
  // A mistyped name is named, as after a slash command.
  const isCommandLine = findCommand(words[0] ?? '') === spec && (parsed.ok || words.length === 2);
  return { commandText: isCommandLine ? asTyped : `${spec.name}${spec.takesGroup ? suffix : ''}` };
}
