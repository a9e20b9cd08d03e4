import type { RequiredRole } from '../core/base/people.ts';
import { COMMANDS, type CommandSpec } from '../core/slack/commands.ts';
import { renderTable, replaceSection } from '../scripts/markdown.ts';
import { LOCAL_COMMANDS } from './local-commands.ts';
import { remoteCommand } from './remote.ts';
import { wrapHelp } from './usage.ts';

const ROLE_NAMES: Readonly<Record<RequiredRole, string>> = {
  anyone: 'anyone',
  listed: 'listed people',
  approver: 'approvers',
};

const PAGE_WIDTH = 130;

const toSentence = (text: string): string => `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;

/** The lines that many help texts have. The page explains these options once. */
const COMMON_OPTION_PATTERNS = [
  /^ {2}--config FILE +(another muster\.yaml|the configuration[a-z ]* \(default:? muster\.yaml( here, else the example)?\))$/,
  /^ {2}--json +print one JSON object and nothing else$/,
  /^ {2}--seed N +draws /,
  /^ {2}--app NAME .*\(default: the first\)$/,
];
const COMMON_OPTIONS_TEXT = `These options mean the same in each command whose usage names them, unless it says otherwise:

- \`--config FILE\` names the configuration. The default is \`muster.yaml\`. If there is none, simulations play the example.
- \`--json\` prints one JSON object and nothing else.
- \`--seed N\` draws a simulation's durations and events. The same seed gives the same run, and the default is 1.
- \`--app NAME\` chooses the application to simulate. The default is the first.`;

/** Removes the explanation of each common option that the first line of the usage names. */
function omitCommonOptions(help: string): string {
  const lines = help.split('\n');
  const isInUsage = (line: string): boolean => lines[0]?.includes(`[${line.trim().split(' ')[0]}`) === true;
  return lines
    .filter((line) => !(COMMON_OPTION_PATTERNS.some((pattern) => pattern.test(line)) && isInUsage(line)))
    .join('\n');
}

/** Captures a command's `--help` output as a code block. Spawning a process per command would take ten times as long. */
async function renderHelp(printHelp: () => Promise<number>): Promise<string> {
  const { log } = console;
  const { isTTY } = process.stdout;
  const lines: string[] = [];
  // The page must not depend on the width of the terminal in which it is generated.
  process.stdout.isTTY = false;
  console.log = (line: string): void => void lines.push(line);
  try {
    if ((await printHelp()) !== 0 || lines.length === 0) throw new Error('a command printed no help');
  } finally {
    console.log = log;
    process.stdout.isTTY = isTTY;
  }
  return `\`\`\`text\n${wrapHelp(omitCommonOptions(lines.join('\n')), { width: PAGE_WIDTH })}\n\`\`\``;
}

async function renderLocalCommands(): Promise<string> {
  const parts = [COMMON_OPTIONS_TEXT];
  for (const [name, { run }] of Object.entries(LOCAL_COMMANDS)) {
    const help = await renderHelp(() => run(['--help']));
    parts.push(`### muster ${name}`, help);
    // Also render each subcommand that the help text mentions as `muster <command> <subcommand> --help`.
    for (const [, subcommand = ''] of help.matchAll(new RegExp(`muster ${name} (\\S+) --help`, 'g')))
      parts.push(`#### muster ${name} ${subcommand}`, await renderHelp(() => run([subcommand, '--help'])));
  }
  return parts.join('\n\n');
}

/** Regenerates the sections on commands and options in the command reference. The other sections are handwritten. */
export async function renderCommandsPage(page: string): Promise<string> {
  const rows = COMMANDS.map(({ usage, description, role, takesGroup, vote }: CommandSpec) => [
    `\`${usage}\``,
    toSentence(description),
    ROLE_NAMES[role],
    takesGroup === true || vote !== undefined ? 'yes' : 'no',
  ]);
  const sections = {
    'In Slack and in a terminal': renderTable(['command', 'what it does', 'who', 'takes a group'], rows),
    'Their options in a terminal': [
      '`--html` and `--force` belong to `report` and `history`, `--markdown` to `report`, and `--since` to `history`. Every command above takes the other options.',
      await renderHelp(() => remoteCommand('report', ['--help'])),
      await renderHelp(() => remoteCommand('history', ['--help'])),
    ].join('\n\n'),
    'Only in a terminal': await renderLocalCommands(),
  };
  return Object.entries(sections).reduce((text, [heading, body]) => replaceSection(text, heading, body), page);
}
