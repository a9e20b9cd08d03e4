import { suggestCommands } from './command-synonyms.ts';
import { COMMAND_NAMES, COMMANDS, type CommandSpec, findCommand, HELP_SECTION_TITLES } from './commands.ts';

/**
 * Returns the help on one command, or on the commands that people need most, with the names of the others.
 * `application` and `group` are used in the examples.
 */
export function formatHelp(topic: string | undefined, application = 'shop', group?: string): string {
  const matches =
    topic === undefined
      ? []
      : suggestCommands(COMMAND_NAMES, [topic]).suggestions.flatMap((name) => findCommand(name) ?? []);
  if (matches.length > 0) return matches.flatMap((spec) => formatCommandHelp(spec, application)).join('\n');
  const specs: readonly CommandSpec[] = COMMANDS;
  const menuLines = Object.entries(HELP_SECTION_TITLES).flatMap(([sectionId, title]) => [
    `*${title}*`,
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
    ...menuLines,
    ...(group === undefined ? [] : [`A group moves together: \`/dr status ${group}\`, \`/dr promote ${group}\`.`]),
    `Also: ${otherCommands.join(', ')}. \`/dr help promote\` explains one.`,
    'If Slack is down, use a terminal: `npx muster status`.',
  ].join('\n');
}

const formatCommandHelp = ({ name, usage, description, examples = [] }: CommandSpec, application: string): string[] => [
  `\`${usage}\`: ${description}.`,
  ...examples.map(([words, effect]) => `• \`${`/dr ${name} ${application} ${words}`.trimEnd()}\` ${effect}.`),
];
