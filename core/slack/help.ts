import { OPERATION_KINDS } from '../base/kinds.ts';
import { formatModeLine, type HasMode, mayMove, mayRun } from '../base/mode.ts';
import { sanitizeWord } from './command-arguments.ts';
import { suggestCommands } from './command-synonyms.ts';
import { COMMAND_NAMES, COMMANDS, type CommandSpec, findCommand, HELP_SECTION_TITLES } from './commands.ts';

/**
 * Returns the help on one command, or on the commands that people need most, with the names of the others.
 * `application` and `group` are used in the examples. Commands that the mode of `app` refuses are left out.
 */
export function formatHelp(topic: string | undefined, application = 'shop', group?: string, app?: HasMode): string {
  const isAllowed = ({ name }: CommandSpec): boolean =>
    OPERATION_KINDS.every((kind) => kind !== name || mayRun(app, kind));
  const modeLines = [formatModeLine(application, app) ?? []].flat();

  const matches =
    topic === undefined
      ? []
      : suggestCommands(COMMAND_NAMES, [topic]).suggestions.flatMap((name) => findCommand(name) ?? []);
  if (matches.length > 0)
    return [
      ...matches.flatMap((spec) => formatCommandHelp(isAllowed(spec) ? spec : { ...spec, examples: [] }, application)),
      ...(matches.every(isAllowed) ? [] : modeLines),
    ].join('\n');

  const specs: readonly CommandSpec[] = COMMANDS.filter(isAllowed);
  const menuLines = Object.entries(HELP_SECTION_TITLES).flatMap(([sectionId, title]) => [
    ...(specs.some(({ helpEntry }) => helpEntry?.section === sectionId) ? [`*${title}*`] : []),
    ...specs.flatMap(({ name, usage, helpEntry }) => {
      const argument = /<.*>/.exec(usage)?.[0];
      return helpEntry?.section === sectionId
        ? [`\`/dr ${name} ${application}${argument === undefined ? '' : ` ${argument}`}\` ${helpEntry.description}`]
        : [];
    }),
  ]);
  const otherCommands = specs
    .filter(({ helpEntry, role }) => helpEntry === undefined && role !== 'anyone')
    .map(({ name }) => name);

  return [
    ...(topic ? [`\`${sanitizeWord(topic)}\` is not a command.`] : []),
    ...modeLines.map((line) => `${line} \`/dr plan ${application}\` shows the possible loss.`),
    ...menuLines,
    ...(group === undefined || !mayMove(app)
      ? []
      : [`A group moves together: \`/dr status ${group}\`, \`/dr promote ${group}\`.`]),
    `Also: ${otherCommands.join(', ')}. \`/dr help ${mayMove(app) ? 'promote' : 'plan'}\` explains one.`,
    'If Slack is down, use a terminal: `npx --no-install muster status`.',
  ].join('\n');
}

const formatCommandHelp = ({ name, usage, description, examples = [] }: CommandSpec, application: string): string[] => [
  `\`${usage}\`: ${description}.`,
  ...examples.map(([words, effect]) => `• \`${`/dr ${name} ${application} ${words}`.trimEnd()}\` ${effect}.`),
];
